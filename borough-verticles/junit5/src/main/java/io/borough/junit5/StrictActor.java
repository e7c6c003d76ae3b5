package io.borough.junit5;

import io.borough.Deactivation;
import io.borough.DeadLetter;
import io.borough.Migration;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.ServiceActor;
import io.borough.TaskResult;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.impl.async.Contexts;
import io.borough.impl.client.request.PayloadStreams;
import io.borough.impl.message.HandlerMessages.PayloadParts;
import io.borough.impl.message.RaftMessages.ConfirmReads;
import io.borough.impl.message.RaftMessages.ReadsConfirmed;
import io.borough.impl.payload.PayloadValue;
import io.borough.impl.service.ActorCalls;
import io.borough.impl.transport.Messenger;
import io.borough.verticles.actor.data.ReadableData;
import io.borough.verticles.actor.version.StepRows;
import io.borough.verticles.logging.EscapingLogger;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Runs each call twice. The first run is a rehearsal, on an actor that is rebuilt from the store and whose writes and
 * commit handlers are discarded. The second run counts, on an actor that is kept as in production.
 *
 * <p>When the two differ, a second rehearsal tells why. If it differs from the first too, the call depends on something
 * outside of its partition. Otherwise a third one, with the {@link ReadTiming} of the run that counts, tells whether
 * the call depends on that timing, or the kept actor knows something that is not stored.
 *
 * <p>Thread: the actor's context.
 */
final class StrictActor extends PartitionActor {
  private static final Logger LOG = EscapingLogger.of(StrictActor.class);
  private static final long CONFIRM_MS = 5_000;

  private final Supplier<? extends PartitionActor> actors;
  private final Supplier<Messenger> node;
  private final StrictMode mode;
  private final Context context = Contexts.duplicate(Vertx.currentContext()); // keeps no local of the activation
  private final LoadedActor kept;
  private final Random random = new Random(); // seeded by the partition, so that a test repeats
  private Future<Long> directWrite; // the last one before the activation; null when the partition is not checked

  /** A method of actors, called with its partition's data. */
  private interface Invocation<T> extends BiFunction<PartitionActor, ReadableData, Future<T>> {}

  /**
   * A run whose writes were discarded.
   *
   * @param unstored the fields in which the rebuilt actor differed from the kept one before the run
   * @param changed the fields that the run has changed
   */
  private record Rehearsal(Outcome outcome, List<String> unstored, List<String> changed) {}

  StrictActor(Supplier<? extends PartitionActor> actors, Supplier<Messenger> node, StrictMode mode) {
    this.actors = actors;
    this.node = node;
    this.mode = mode;
    this.kept = new LoadedActor(actors.get(), context);
  }

  /** Asks for small steps, which the node rehearses itself. */
  @Override
  protected Future<Boolean> migrateState(Migration migration) {
    ReadableData data = (ReadableData) migration.turn();
    if (mode.checks(data.partition())) {
      ((StepRows) data.origin()).useFewRows();
    }
    return kept.load(data,
        actor -> ActorCalls.migrate(actor, migration.turn(), migration.from(), ActorCalls.progressOf(migration)));
  }

  @Override
  public Future<Void> activate(ReadTurn state) {
    ReadableData data = (ReadableData) state;
    Context own = Vertx.currentContext(); // later calls begin with its locals, which those of a service must not
    data.runOn(kept.actor() instanceof ServiceActor ? Contexts.copy(own) : own);
    if (!mode.checks(state.partition())) {
      return kept.activate(data);
    }
    random.setSeed(new SplittableRandom(state.partition().hashCode()).nextLong());
    directWrite = lastDirectWrite(data);
    return directWrite.transform(known -> kept.activate(data));
  }

  @Override
  public Future<Payload> turn(Turn turn) {
    return run("turn", turn, (actor, data) -> actor.turn((Turn) data));
  }

  @Override
  public Future<Payload> read(ReadTurn read) {
    return run("read", read, PartitionActor::read);
  }

  @Override
  public Future<Void> timer(Turn turn, Timer timer) {
    return run("turn of the timer " + timer.id(), turn, (actor, data) -> actor.timer((Turn) data, timer));
  }

  @Override
  public Future<Void> undelivered(Turn turn, DeadLetter letter) {
    return run("turn of an undelivered message", turn, (actor, data) -> actor.undelivered((Turn) data, letter));
  }

  @Override
  public Future<Void> taskEnded(Turn turn, TaskResult result) {
    return run("turn of the task " + result.key(), turn, (actor, data) -> actor.taskEnded((Turn) data, result));
  }

  @Override
  public void deactivate(Deactivation why) {
    kept.actor().deactivate(why);
  }

  private <T> Future<T> run(String kind, ReadTurn call, Invocation<T> method) {
    ReadableData data = (ReadableData) call;
    Payload payload = data.payload();
    if (directWrite == null || payload != null && !payload.streamNames().isEmpty()) { // a stream is read only once
      return kept.call(data, actor -> method.apply(actor, data));
    }
    Supplier<Payload> payloads = payload == null ? () -> null : copiesOf(payload);
    String service = payload == null ? null : payload.headers().get(ServiceActor.METHOD);
    String subject = "The " + kind + (service == null ? "" : " " + service) + " of " + data.partition();
    RehearsedReplies replies = new RehearsedReplies();
    Invocation<T> rehearsed = (actor, copy) -> replies.watch(method.apply(actor, copy));
    Function<ReadableData.StoredReads, Future<Rehearsal>> rehearsal =
        reads -> rehearse(data, payloads.get(), rehearsed, reads);
    ReadTiming timing = new ReadTiming(context.owner());
    Future<T> counted = rehearsal.apply(timing.recording()).compose(first -> {
      timing.choose(first.outcome(), random);
      data.readBy(timing.mixed());
      awaitNextMillisecond();
      if (!(data instanceof Turn) && !first.changed().isEmpty()) {
        mode.add(subject + " changes " + fields(first.changed()) + ". Reads run beside each other and store nothing:"
            + " make the method a turn, or declare the field transient if it is a cache.");
      }
      return kept.call(data, actor -> method.apply(actor, data)).transform(ended ->
          compare(subject, data, first, Outcome.of(data, ended), timing, rehearsal).transform(compared ->
              ended.succeeded() ? Future.succeededFuture(ended.result()) : Future.failedFuture(ended.cause())));
    });
    return counted.andThen(ended -> replies.discardBeside(ended.result()));
  }

  /** Two runs within one millisecond would read the same time from the system's clock. */
  private static void awaitNextMillisecond() {
    long rehearsedMs = System.currentTimeMillis();
    while (System.currentTimeMillis() == rehearsedMs) {
      LockSupport.parkNanos(100_000);
    }
  }

  /** Returns copies of a payload as it is now, because an actor may change the one that it gets. */
  private static Supplier<Payload> copiesOf(Payload payload) {
    PayloadStreams codec = new PayloadStreams(null, null, Integer.MAX_VALUE);
    PayloadParts parts = codec.encode(payload);
    Buffer body = parts.body().copy();
    return () -> PayloadValue.readAlike(codec.receive(
        new PayloadParts(parts.kind(), parts.typeName(), body.copy(), parts.headers(), List.of())), payload);
  }

  /** Runs a call on a rebuilt actor. The future succeeds also when the actor fails. */
  private <T> Future<Rehearsal> rehearse(ReadableData real, Payload payload, Invocation<T> method,
      ReadableData.StoredReads reads) {
    ReadableData state = real.duplicateForActivation();
    ReadableData data = real.duplicate(payload);
    data.readBy(reads);
    return Future.succeededFuture().map(begun -> new LoadedActor(Contexts.call(state.ownContext(), actors), context))
        .compose(rebuilt -> rebuilt.activate(state).compose(activated -> {
          state.end();
          FieldSnapshot before = new FieldSnapshot(rebuilt.actor(), kept.actor());
          List<String> unstored = before.differingFrom(new FieldSnapshot(kept.actor(), rebuilt.actor()));
          return rebuilt.call(data, actor -> method.apply(actor, data)).transform(ended -> Future.succeededFuture(
              new Rehearsal(Outcome.of(data, ended), unstored,
                  before.differingFrom(new FieldSnapshot(rebuilt.actor(), kept.actor())))));
        }).andThen(ended -> discard(rebuilt.actor())))
        .otherwise(failure -> new Rehearsal(Outcome.failed(failure), List.of(), List.of()))
        .andThen(ended -> {
          state.end();
          data.end();
        });
  }

  private void discard(PartitionActor rebuilt) {
    try {
      if (rebuilt != kept.actor()) { // a supplier may return one object
        Contexts.call(Contexts.duplicate(context), () -> {
          rebuilt.deactivate(Deactivation.IDLE);
          return null;
        });
      }
    } catch (RuntimeException e) {
      LOG.warn("an actor failed when it was deactivated", e);
    }
  }

  /** Reports a difference between two runs, unless a fault explains it. */
  private Future<?> compare(String subject, ReadableData data, Rehearsal first, Outcome real, ReadTiming timing,
      Function<ReadableData.StoredReads, Future<Rehearsal>> rehearsal) {
    String difference = first.outcome().differenceTo(real);
    if (difference == null || data.hasEnded()) {
      return Future.succeededFuture();
    }
    Future<Rehearsal> repeated = rehearsal.apply(timing.allLate());
    Future<Boolean> byTiming = repeated.compose(second ->
        timing.hasEarlyReads() && first.outcome().differenceTo(second.outcome()) == null
            ? rehearsal.apply(timing.mixed()).map(third -> third.outcome().differenceTo(real) == null)
            : Future.succeededFuture(false));
    return byTiming.compose(dependsOnTiming -> lastDirectWrite(data).andThen(now -> {
      Rehearsal second = repeated.result();
      if (now.failed() || !now.result().equals(directWrite.result()) || data.hasEnded()) {
        return; // the kept actor is outdated, which the node finds too
      }
      boolean repeatable = first.outcome().differenceTo(second.outcome()) == null;
      boolean failed = first.outcome().hasFailed() || real.hasFailed(); // a call to another node may fail in one run
      if (dependsOnTiming && (!failed || first.outcome().hasFailedByItself() || real.hasFailedByItself())) {
        mode.add(subject + " depends on when its reads complete: reads from the disk give " + difference
            + " with reads from memory. Change a row by update, or wait for a read before the next step.");
      } else if (repeatable && !(failed && first.unstored().isEmpty())) {
        mode.add(subject + " depends on " + fields(first.unstored()) + ", which a fail-over loses: a rebuilt actor"
            + " has " + difference + ". Store the state by declareValue or declareTable, or load it in activate.");
      } else if (first.outcome().hasFailedByItself() && second.outcome().hasFailedByItself()) {
        mode.add(subject + " would fail after a fail-over: a rebuilt actor has " + difference
            + ". Its activation and its methods must work with what its turns have stored.");
      } else if (!failed) {
        mode.add(subject + " has a side effect, or depends on something outside of its partition: two runs have "
            + difference + ". A turn may run twice. Move effects into a message, a task or onCommit, give calls an id,"
            + " and use now() and id() in place of the system's time and random numbers.");
      }
    }));
  }

  /** Confirms that this node still leads, and returns the number of the partition's last write from outside. */
  private Future<Long> lastDirectWrite(ReadableData data) {
    return Future.succeededFuture().map(begun -> node.get())
        .compose(messenger -> messenger.<ReadsConfirmed>request(messenger.busId(),
            new ConfirmReads(data.leader().shard(), data.leader().term(), List.of(data.partition())), CONFIRM_MS))
        .map(confirmed -> confirmed.directWrites().get(0));
  }

  private String fields(List<String> names) {
    return (names.isEmpty() ? "a field" : names.size() == 1 ? "the field " : "the fields ") + String.join(", ", names)
        + " of " + kept.actor().getClass().getName();
  }
}
