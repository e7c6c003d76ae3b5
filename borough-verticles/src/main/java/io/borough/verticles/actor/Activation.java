package io.borough.verticles.actor;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.PartitionActor;
import io.borough.ServiceActor;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.async.Strands;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.service.ActorCalls;
import io.borough.impl.stream.OutboundStream;
import io.borough.verticles.actor.ActorFate.Outcome;
import io.borough.verticles.actor.ActorFate.Work;
import io.borough.verticles.actor.data.ReadableData;
import io.borough.verticles.actor.data.TurnData;
import io.borough.verticles.actor.data.ValueCache;
import io.borough.verticles.actor.memory.ActiveMemory;
import io.borough.verticles.actor.memory.ActorWeight;
import io.borough.verticles.logging.EscapingLogger;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.slf4j.Logger;

/**
 * An actor of one partition, from its activation to its end, with its cache and the streams by which it answers.
 *
 * <p>Its end fails these streams, because the partition's next actor does not know their readers: a reader of a chat
 * room's messages would wait for ever.
 *
 * <p>Thread: the runner's context, and {@link #context} for the methods that call the actor.
 */
final class Activation {
  private static final Logger LOG = EscapingLogger.of(Activation.class);
  private static final int LOADING_CALLS = 2; // the activation, and the call that has caused it

  private final Context context;
  private final TurnMetrics metrics;
  private final String partition;
  private final PartitionActor actor;
  private final LeaderHint leader;
  private final long directWrite;
  private final int maxStreams;
  private final ActorWeight weight;
  private final ValueCache values;
  private final MessageOrder messageOrder = new MessageOrder();
  private Set<OutboundStream> streams = Collections.emptySet(); // open ones; most actors never need a set
  private volatile Context inherited; // has the locals with which the calls begin; null for none
  private int calls; // counted until they exceed the loading ones
  private long lastRevision; // of the last write of its turns; 0 before the first, and while a write is pending
  private ActorEnd end; // null while the actor may be called

  /**
   * Makes the activation of a new actor.
   *
   * @param context on which the actor is called
   * @param metrics counts it
   * @param leader the leadership in whose term alone the actor counts
   * @param directWrite the number of the last direct write that it can know
   * @param maxStreams the most streams that it may have open
   */
  Activation(Context context, TurnMetrics metrics, String partition, PartitionActor actor, LeaderHint leader,
      long directWrite, int maxStreams) {
    this.context = context;
    this.maxStreams = maxStreams;
    this.metrics = metrics;
    this.partition = partition;
    this.actor = actor;
    this.leader = leader;
    this.directWrite = directWrite;
    this.weight = new ActorWeight(metrics.activeMemory());
    this.values = new ValueCache(metrics.caches(), weight);
    metrics.activated();
  }

  /** Returns the actor's context: one of the {@link Strands} if the runner has them, and otherwise the runner's. */
  Context context() {
    return context;
  }

  /** Returns a context for one call, with the locals that the activation has left for the actor's calls. */
  Context newContext() {
    return inherited == null ? Contexts.duplicate(context) : Contexts.copy(inherited);
  }

  /** Services, actors with declared state and traced calls inherit nothing: their locals hold a turn or a span. */
  private void inheritFrom(Context activation) {
    if (!(actor instanceof ServiceActor) && Contexts.tracer(context) == null
        && Contexts.localOfType(activation, ReadableData.class) == null) {
      inherited = activation;
    }
  }

  long lastRevision() {
    return lastRevision;
  }

  void setLastRevision(long revision) {
    lastRevision = revision;
  }

  boolean isOf(PartitionActor other) {
    return actor == other;
  }

  boolean hasMethod(String name) {
    return ActorCalls.hasMethod(actor, name);
  }

  /** Loads the values that the actor has declared, and then activates it. */
  Future<Void> activate(ReadableData state) {
    List<Buffer> keys = ActorCalls.valueKeys(actor);
    if (keys.isEmpty()) {
      Context own = Vertx.currentContext();
      Future<Void> activated = call(state, called -> called.activate(state));
      return activated == null ? null : activated.onSuccess(done -> inheritFrom(own));
    }
    state.use(values);
    return values.declare(state, keys).compose(loaded -> activateLoaded(state));
  }

  private Future<Void> activateLoaded(ReadableData state) {
    if (state.hasEnded()) { // the actor may have been deactivated
      return Future.failedFuture(state.isOver());
    }
    Future<Void> activated = call(state, called -> called.activate(state));
    return activated != null ? activated : Future.failedFuture("the actor returned a null future");
  }

  /** Loads the values that the actor has declared, and then calls it for one step of a migration. */
  Future<Boolean> migrate(TurnData turn, int from, Map<String, String> progress) {
    turn.use(values);
    return values.declare(turn, ActorCalls.valueKeys(actor)).compose(loaded -> {
      weight.endLoad();
      return turn.hasEnded() ? Future.failedFuture(turn.isOver())
          : call(turn, called -> ActorCalls.migrate(called, turn, from, progress));
    });
  }

  /**
   * Calls a method of the actor. Every call with data passes here, so that the actor's declared state finds the data,
   * and the data finds the actor's cache.
   */
  <T> Future<T> call(ReadableData data, Function<PartitionActor, Future<T>> method) {
    if (calls <= LOADING_CALLS && ++calls > LOADING_CALLS) {
      weight.forgetReads();
    }
    data.use(values);
    return data.outcomeOf(ActorCalls.call(actor, data, method));
  }

  ActorWeight weight() {
    return weight;
  }

  MessageOrder messageOrder() {
    return messageOrder;
  }

  LeaderHint leader() {
    return leader;
  }

  long directWrite() {
    return directWrite;
  }

  /** Returns whether the actor must not be called any more. */
  boolean isOver() {
    return end != null;
  }

  boolean hasCachedValues() {
    return values.hasCachedValues();
  }

  boolean hasStreams() {
    return !streams.isEmpty();
  }

  /** Takes the streams of a reply of the actor's. They fail when it has ended, has too many, or is too heavy. */
  void add(List<OutboundStream> sent, Runnable ended) {
    if (end != null || streams.size() + sent.size() > maxStreams) {
      BoroughException failure = end != null ? gone()
          : ErrorCode.OVERLOADED.failure("partition " + partition + " has " + streams.size() + " streams");
      sent.forEach(stream -> stream.giveUp(failure));
      return;
    } else if (!sent.isEmpty() && !weight.tryStream()) {
      sent.forEach(stream -> stream.giveUp(ActiveMemory.exhausted()));
      return;
    }
    for (OutboundStream stream : sent) {
      streams = streams.isEmpty() ? new LinkedHashSet<>() : streams;
      streams.add(stream);
      stream.ended().onComplete(done -> Strands.runOnMain(context, () -> {
        if (streams.remove(stream)) {
          if (streams.isEmpty()) {
            weight.work();
          }
          ended.run();
        }
      }));
    }
  }

  /** Ends the activation unless {@link ActorFate} lets it survive a call. */
  void judge(Work work, Outcome outcome, boolean wrote) {
    ActorFate.of(work, outcome, wrote).ifPresent(this::end);
  }

  /** Ends the activation, and fails its streams. The actor is notified by {@link #deactivate}. */
  void end(ActorEnd why) {
    if (end != null) {
      return;
    }
    end = why;
    values.close();
    weight.end();
    metrics.ended(why);
    List<OutboundStream> open = List.copyOf(streams);
    streams.clear();
    open.forEach(stream -> stream.giveUp(gone()));
  }

  private BoroughException gone() {
    return ErrorCode.STREAM_RESET.failure("the actor of partition " + partition + " " + end.reason() + ": ask again");
  }

  /** Tells the actor that it has ended. */
  void deactivate() {
    assert isOver() && !hasStreams() || broken("an actor is deactivated before it has ended");
    Context own = newContext();
    if (mayAwait(context)) {
      CallerContext.runLater(own, this::callDeactivate);
    } else {
      Contexts.dispatch(own, this, Activation::callDeactivate);
    }
  }

  /**
   * Returns whether an actor's code may await a future on a context. It then needs a task of its own, because whatever
   * has called it would wait with it.
   */
  static boolean mayAwait(Context context) {
    return context.threadingModel() == ThreadingModel.VIRTUAL_THREAD;
  }

  private void callDeactivate() {
    try {
      actor.deactivate(end.deactivation());
    } catch (Throwable thrown) { // user code; the other actors must go on
      metrics.failureLog()
          .warn(LOG, false, "the actor of partition {} failed when it was deactivated", partition, thrown);
    }
  }
}
