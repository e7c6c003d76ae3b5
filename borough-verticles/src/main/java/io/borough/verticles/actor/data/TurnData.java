package io.borough.verticles.actor.data;

import io.borough.Answer;
import io.borough.Cron;
import io.borough.DeadLetter;
import io.borough.Invocation.Kind;
import io.borough.OutgoingMessage;
import io.borough.Payload;
import io.borough.TaskResult;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.codec.Codec;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.client.outbox.StoredMessage;
import io.borough.impl.client.task.TaskCallbacks;
import io.borough.impl.client.task.TaskRules;
import io.borough.impl.client.timer.StoredTimer;
import io.borough.impl.client.write.BatchClient;
import io.borough.impl.client.write.Overlay;
import io.borough.impl.command.Cause;
import io.borough.impl.command.Command;
import io.borough.impl.command.TaskChange;
import io.borough.impl.message.HandlerMessages.HandlerRequest;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.spi.DecodedEntries;
import io.borough.impl.spi.NamedTimers;
import io.borough.impl.spi.TableWalks;
import io.borough.impl.spi.TypedTasks;
import io.borough.impl.transport.Inbound;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * A partition as a turn sees it. To the keys of {@link WritableData} it adds the work that the turn leaves for later:
 * timers, the messages of a {@link TurnOutbox} and {@link TurnTasks}. All of them become one {@link #command}.
 *
 * <p>Thread: as for {@link WritableData}.
 */
public final class TurnData extends WritableData implements TypedTasks, TableWalks, DecodedEntries {
  private static final int MAX_CAUSE_CHARS = 1_024;
  // The highest maxTasks and maxOutbox. A migration's results and its messages to itself wait for the migration's end.
  private static final int MIGRATION_TASKS = 100_000;
  private static final int MIGRATION_OUTBOX = 1_000_000;

  private final long salt; // of the ids of the turn's work, and the same in a duplicate
  private final List<Handler<Long>> commitHandlers = new ArrayList<>();
  private TurnOutbox outbox = TurnOutbox.NONE;
  private TurnTasks tasks = taskResult() == null ? TurnTasks.NONE : new TurnTasks(taskResult().key());
  private Cause cause; // computed when it is first needed
  private Cause namedCause; // what the actor has given to setCause, or null
  private Cause nextDerived; // what it has given to deriveNextId, until a task or a message takes that
  private HandlerException aborted; // what the actor has given to abort, or null
  private TableWalks walks; // only a migration has and uses it
  private DecodedEntries decoded = (key, codec, bytes) -> { };
  private volatile boolean tookEffect;

  /** Creates the data of a turn, from the same parts as a {@link ReadableData}. */
  TurnData(LocalPartition partition, LeaderHint leader, Payload payload, TurnOrigin origin, Inbound<?> inbound,
      HandlerRequest request, Overlay before) {
    super(partition, leader, payload, origin, inbound, request, before, new Overlay());
    this.salt = calls().environment().random().nextLong();
  }

  private TurnData(TurnData model, Payload payload, TurnOrigin origin, Overlay before) {
    super(model, payload, origin, before, new Overlay());
    this.salt = model.salt;
  }

  @Override
  public TurnData duplicate(Payload given) {
    return new TurnData(this, given, origin(), writesBefore());
  }

  /**
   * Returns a {@link #duplicate} for another run of a migration.
   *
   * @param follows whether it sees the writes of this turn
   */
  public TurnData rehearsal(TurnOrigin run, boolean follows) {
    Overlay before = new Overlay();
    before.add(writesBefore());
    if (follows) {
      before.add(own);
    }
    return new TurnData(this, payload(), run, before);
  }

  /** Sets what chooses the rows of a migration, before the actor is called. */
  public void walkBy(TableWalks rows) {
    walks = rows;
  }

  @Override
  public Future<Rows> nextRows(Buffer table, Buffer after, List<?> holders) {
    return walks.nextRows(table, after, holders);
  }

  @Override
  public void runAction(Runnable action) {
    walks.runAction(action);
  }

  @Override
  public boolean clearsCall() {
    return walks == null || walks.clearsCall();
  }

  @Override
  public Future<Void> postponeRows(Buffer table, Buffer after) {
    return walks.postponeRows(table, after);
  }

  /** Sets what is told of the entries that a migration decodes, before the actor is called. */
  public void reportDecodingTo(DecodedEntries check) {
    decoded = check;
  }

  @Override
  public void decodes(Buffer key, Codec<?> codec, Buffer bytes) {
    decoded.decodes(key, codec, bytes);
  }

  @Override
  public String id() {
    return origin() == TurnOrigin.REQUEST ? super.id() : origin().id();
  }

  @Override
  public Timer timer() {
    return origin().timer();
  }

  @Override
  public String sender() {
    return origin().sender();
  }

  @Override
  public DeadLetter undelivered() {
    return origin().undelivered();
  }

  @Override
  public Answer answer() {
    return origin().answer();
  }

  @Override
  public TaskResult taskResult() {
    return origin().taskResult();
  }

  /** Returns what the causes of the turn's tasks, messages and timers follow from. */
  private Cause cause() {
    if (cause == null) {
      cause = Objects.requireNonNullElse(origin().cause(), new Cause(salt, now().toEpochMilli()))
          .then(origin().hasDerivedId() ? "" : partition());
    }
    return cause;
  }

  @Override
  public Turn setCause(String text) {
    return use(() -> {
      namedCause = text == null ? null : Cause.of("named", partition(), checkedCause(text));
      return this;
    });
  }

  @Override
  public Turn deriveNextId(String text) {
    return use(() -> {
      nextDerived = Cause.of("derived", checkedCause(Objects.requireNonNullElse(text, "")));
      return this;
    });
  }

  private static String checkedCause(String text) {
    if (text.isEmpty() || text.length() > MAX_CAUSE_CHARS) {
      throw ErrorCode.INVALID_ARGUMENT.failure(
          "a cause has 1 to " + MAX_CAUSE_CHARS + " characters, and not " + text.length());
    }
    return text;
  }

  /** Returns what the actor has said about the id of the task or the message that it creates now. */
  private GivenCause takeGivenCause() {
    GivenCause given = new GivenCause(namedCause, nextDerived);
    nextDerived = null;
    return given;
  }

  @Override
  public OutgoingMessage sendAfter(Duration delay, String receiver, Payload payload) {
    return post(delay, receiver, payload);
  }

  @Override
  public Turn ask(String receiver, Payload payload, Payload onAnswer) {
    TurnOutbox.Message message = post(Duration.ZERO, receiver, payload);
    message.callBack(onAnswer, false);
    message.ask();
    return this;
  }

  @Override
  public Started askTyped(String receiver, Payload call) {
    return post(Duration.ZERO, receiver, call).ask();
  }

  private TurnOutbox.Message post(Duration delay, String receiver, Payload payload) {
    UnaryOperator<Payload> carried = storing(Kind.MESSAGE, receiver, payload);
    return use(() -> {
      outbox = outbox == TurnOutbox.NONE ? new TurnOutbox() : outbox;
      return outbox.add(this, delay, receiver, payload, carried, takeGivenCause());
    });
  }

  @Override
  public void checkAsked(String receiver, Payload call) {
    TurnOutbox.checked(receiver);
    StoredMessage.encode(call);
    local.rules().checkMethod(receiver, call);
  }

  @Override
  public Turn startTask(String key, String name, Payload input) {
    return use(() -> {
      String stored = local.rules().storedTaskName(name);
      Buffer encoded = TaskRules.encodeInput(startingTask(stored, input), principal());
      return change(new TaskChange.Start(key, stored, encoded));
    });
  }

  @Override
  public Started startTyped(String key, Class<?> type, Payload call) {
    return use(() -> {
      String stored = local.rules().storedTaskName(type, call);
      TypedStart started = new TypedStart(
          new TaskChange.Start(key, stored, TaskRules.encodeInput(startingTask(stored, call), null)));
      change(started.change);
      return started;
    });
  }

  /** A task of an interface that this turn starts. */
  private final class TypedStart implements Started {
    private final TaskChange.Start bare;
    private TaskCallbacks callbacks = TaskCallbacks.NONE;
    private TaskChange.Start change;

    TypedStart(TaskChange.Start bare) {
      this.bare = bare;
      this.change = withCallbacks();
    }

    private TaskChange.Start withCallbacks() {
      return new TaskChange.Start(bare.key(), bare.name(),
          TaskRules.withCallbacks(bare.input(), principal(), callbacks));
    }

    @Override
    public void add(boolean ofSuccess, Callback callback) {
      use(() -> {
        local.rules().checkCallback(partition(), callback.method());
        callbacks = callbacks.with(ofSuccess, callback);
        TaskChange.Start former = change;
        change = withCallbacks();
        tasks.replace(former, change);
        return count(change.roughBytes() - former.roughBytes());
      });
    }
  }

  @Override
  public Turn cancelTask(String key) {
    return use(() -> change(new TaskChange.Cancel(key)));
  }

  private Turn change(TaskChange change) {
    tasks = tasks == TurnTasks.NONE ? new TurnTasks(null) : tasks;
    return count(tasks.add(change, change instanceof TaskChange.Start ? takeGivenCause() : null));
  }

  @Override
  public void setKeyInId(String key, String keyInId) {
    tasks.setKeyInId(key, keyInId);
  }

  @Override
  public boolean givesFormerKeys() {
    return calls().givesFormerKeys();
  }

  @Override
  public boolean isBeyondRelease14() {
    return calls().isBeyondRelease14();
  }

  @Override
  public String storedNameOf(Class<?> type) {
    return local.rules().storedNameOf(type);
  }

  @Override
  public void checkTyped(Class<?> type, Payload call) {
    local.rules().storedTaskName(type, call);
    TaskRules.encodeInput(call, null);
  }

  @Override
  public Turn setTimer(String id, Instant due, Payload given) {
    return check(writes -> caused(writes).setTimer(id, () -> StoredTimer.at(due), () -> 0, ofSingleTimer(given)));
  }

  @Override
  public Turn setTimer(String id, Duration delay, Payload given) {
    return check(writes -> caused(writes).setTimer(id, () -> StoredTimer.after(delay), () -> 0, ofSingleTimer(given)));
  }

  @Override
  public Turn setPeriodic(String id, Duration every, Payload given) {
    return check(writes -> caused(writes).setPeriodic(id, every, withPassedOn(ofTimer(given))));
  }

  @Override
  public Turn setCron(String id, Cron cron, Payload given) {
    Timer running = timer(); // now() is an estimate, and may lie just before the time that is running
    Instant from = running != null && running.due().isAfter(now()) ? running.due() : now();
    return check(writes -> caused(writes).setCron(id, cron, from, withPassedOn(ofTimer(given))));
  }

  @Override
  public Turn cancelTimer(String id) {
    return check(writes -> writes.cancelTimer(id));
  }

  private BatchClient caused(BatchClient writes) {
    return writes.causedBy(namedCause != null ? namedCause : cause());
  }

  private Payload ofSingleTimer(Payload given) {
    return storing(Kind.TIMER, partition(), ofTimer(given)).apply(given);
  }

  /** Checks the payload of a timer. */
  private Payload ofTimer(Payload given) {
    if (given == null || NamedTimers.isNamed(given) || !given.headers().contains(Timer.CALLS_METHOD)) {
      return given;
    }
    return use(() -> {
      local.rules().checkMethod(partition(), given);
      return given;
    });
  }

  @Override
  public synchronized Turn onCommit(Handler<Long> handler) {
    if (closed) {
      throw isOver();
    }
    commitHandlers.add(Objects.requireNonNull(handler, "handler"));
    return this;
  }

  @Override
  public synchronized void abort(HandlerException why) {
    if (closed) {
      throw isOver();
    }
    aborted = aborted != null ? aborted : Objects.requireNonNull(why, "why");
  }

  /** Returns why the actor has aborted the turn, or null. */
  public HandlerException aborted() {
    return aborted;
  }

  public boolean hasCommitHandlers() {
    return !commitHandlers.isEmpty();
  }

  /**
   * Calls the handlers of {@link #onCommit}.
   *
   * @param revision the one of the turn's writes, or 0
   * @param failure takes what a handler throws
   */
  public void committed(long revision, Handler<Throwable> failure) {
    tookEffect = true;
    for (Handler<Long> handler : commitHandlers) {
      try {
        handler.handle(revision);
      } catch (Throwable thrown) { // user code; the turn has taken effect all the same
        failure.handle(thrown);
      }
    }
  }

  /** Returns whether the turn has taken effect. One that has failed or timed out may go on, with outdated state. */
  @Override
  public boolean isSettled() {
    return tookEffect;
  }

  /** Does as {@code failureOf}, also for a turn that was aborted, or whose actor has ignored a refused write. */
  public BoroughException abortOrFailureOf(AsyncResult<?> ended) {
    BoroughException failure = aborted != null ? aborted : failureOf(ended);
    return failure != null ? failure : batch.refusal();
  }

  /** Returns whether the turn has more writes than one command takes. */
  public boolean isTooLarge() {
    return isRefusedAs(ErrorCode.BATCH_TOO_LARGE);
  }

  /** Returns whether the turn sends messages or changes tasks, for which the partition may lack the capacity. */
  public boolean hasMessagesOrTasks() {
    return outbox != TurnOutbox.NONE || tasks != TurnTasks.NONE;
  }

  /** Returns the puts, deletions, clears and timers of an actor that has succeeded. */
  public List<Command.Mutation> mutations() {
    return batch.command().mutations();
  }

  /** Passes on the puts, deletions, clears and timers that a read sees which is called now, before that read begins. */
  public void collectWrites(Consumer<List<Command.Mutation>> collector) {
    inOrder(() -> {
      collector.accept(batch.refusal() == null ? batch.command().mutations() : List.of());
      return Future.succeededFuture();
    });
  }

  /**
   * Returns the turn's writes as one command.
   *
   * @param outboxes how many times its usual capacity the partition's outbox has for the turn's messages
   * @throws io.borough.error.RejectedException when one of the writes was refused
   */
  public Command command(int outboxes) {
    int maxTasks = origin().isMigration() ? MIGRATION_TASKS : local.rules().maxTasks();
    long maxMessages = origin().isMigration() ? MIGRATION_OUTBOX : (long) outboxes * local.rules().maxOutbox();
    Command written = tasks == TurnTasks.NONE ? batch.command() : tasks.addTo(batch.command(), maxTasks, this::cause);
    return outbox == TurnOutbox.NONE ? written : outbox.addTo(written, maxMessages, salt, cause());
  }

  public TurnOutbox outbox() {
    return outbox;
  }

  /** Adds the turn's writes to those of former turns. */
  public void addTo(Overlay writes) {
    writes.add(own);
  }
}
