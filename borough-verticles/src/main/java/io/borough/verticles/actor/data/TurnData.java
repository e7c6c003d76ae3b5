package io.borough.verticles.actor.data;

import io.borough.ActorCalls.TurnWrites;
import io.borough.Answer;
import io.borough.Cron;
import io.borough.DeadLetter;
import io.borough.Invocation.Kind;
import io.borough.KeyRange;
import io.borough.OutgoingMessage;
import io.borough.Payload;
import io.borough.Principal;
import io.borough.TaskResult;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.TypedTurn;
import io.borough.codec.Codec;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import io.borough.error.HandlerException;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.client.request.PayloadStreams;
import io.borough.impl.client.sweep.StoredVersion;
import io.borough.impl.client.task.TaskCallbacks;
import io.borough.impl.client.task.TaskRules;
import io.borough.impl.client.timer.StoredTimer;
import io.borough.impl.client.write.BatchClient;
import io.borough.impl.client.write.LateWrites;
import io.borough.impl.client.write.Overlay;
import io.borough.impl.command.Cause;
import io.borough.impl.command.Command;
import io.borough.impl.command.TaskChange;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.message.HandlerMessages.HandlerRequest;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.outbox.OutboxMessages.DueMessage;
import io.borough.impl.probe.Probes;
import io.borough.impl.spi.DecodedEntries;
import io.borough.impl.spi.KeyUpdates;
import io.borough.impl.spi.NamedTimers;
import io.borough.impl.spi.TableWalks;
import io.borough.impl.spi.TypedTasks;
import io.borough.impl.topology.Feature;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.transport.Inbound;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;

/**
 * A partition as a turn sees it: a {@link ReadableData} with the writes that the turn has collected so far.
 *
 * <p>Thread: the actor's context. A write holds this object's lock, so one on another thread is either wholly part of
 * the turn, or comes after its end and is refused.
 */
public final class TurnData extends ReadableData
    implements Turn, TurnWrites, KeyUpdates, TypedTasks, TableWalks, DecodedEntries {
  private static final int MAX_WAITING_OPERATIONS = 1_000_000;
  private static final int MAX_CAUSE_CHARS = 1_024;
  // The highest maxTasks and maxOutbox. A migration's results and its messages to itself wait for the migration's end.
  private static final int MIGRATION_TASKS = 100_000;
  private static final int MIGRATION_OUTBOX = 1_000_000;

  private final BatchClient batch;
  private final Overlay own;
  private final TurnOrigin origin;
  private final SendRules rules;
  private final VersionStamp stamp; // null when the actor has no version
  private final IntSupplier featureLevel;
  private final List<Handler<Long>> commitHandlers = new ArrayList<>();
  private final ByteBudget.Account account;
  private final long formerBytes; // the writes of former turns, which stay in memory while this turn is open
  private final long salt; // of the ids of the turn's work, and the same in a duplicate
  private Cause cause; // null until it is needed
  private Cause namedCause; // null while new work has the turn's own cause
  private long reservedBytes; // guarded by this, because an actor may write on another thread
  private boolean released; // likewise; the turn is ending, and takes no more writes
  private volatile boolean tookEffect;
  private volatile OperationQueue queue; // null until the first update
  private BatchClient queuedWrites; // checks and counts the writes that have had to wait; null before the first
  private Set<Runnable> waitingWrites = Collections.emptySet(); // guarded by this; accepted, and behind an update
  private TurnOutbox outbox; // null until the turn sends a message
  private TurnTasks tasks; // null until the turn changes a task
  private TableWalks walks; // null outside of a migration
  private DecodedEntries decoded; // null unless the turn is a step of a migration that counts
  private BoroughException refusedUse; // null unless the actor has broken a rule of messages or tasks
  private HandlerException aborted; // null unless the actor has called abort

  /**
   * Creates the data of a turn.
   *
   * @param leader this node's leadership in whose term the turn has begun
   * @param payload the request
   * @param inbound by which the request has come
   * @param request names the partitions whose turns wait for this one
   * @param before the writes of former turns that may not be applied yet; not changed
   */
  TurnData(LocalPartition partition, LeaderHint leader, Payload payload, Inbound<?> inbound,
      HandlerRequest request, Overlay before) {
    this(partition, leader, payload, TurnOrigin.REQUEST, inbound, request, before, new Overlay());
  }

  /** Creates the data of a turn without a caller. */
  TurnData(LocalPartition partition, LeaderHint leader, Payload payload, TurnOrigin origin, Overlay before) {
    this(partition, leader, payload, origin, null, null, before, new Overlay());
  }

  private TurnData(LocalPartition partition, LeaderHint leader, Payload payload, TurnOrigin origin,
      Inbound<?> inbound, HandlerRequest request, Overlay before, Overlay own) {
    super(partition, leader, payload, inbound, request, List.of(own, before));
    this.own = own;
    this.origin = origin;
    this.tasks = origin.taskResult() == null ? null : new TurnTasks(origin.taskResult().key());
    this.rules = partition.rules();
    this.stamp = partition.stamp();
    this.featureLevel = partition.calls()::featureLevel;
    this.batch = new BatchClient(partition.calls(), principal());
    this.account = partition.turnWrites().get();
    this.salt = partition.calls().environment().random().nextLong();
    this.formerBytes = before.bytes();
    if (formerBytes >= ByteBudget.COUNTED_BYTES) {
      reservedBytes = formerBytes;
      account.reserve(reservedBytes);
    }
  }

  private TurnData(TurnData model, Payload payload, TurnOrigin origin, Overlay before, Overlay own) {
    super(model, payload, List.of(own, before));
    this.own = own;
    this.origin = origin;
    this.rules = model.rules;
    this.stamp = model.stamp;
    this.featureLevel = model.featureLevel;
    this.batch = new BatchClient(model.calls(), principal());
    this.account = model.account;
    this.tasks = origin.taskResult() == null ? null : new TurnTasks(origin.taskResult().key());
    this.salt = model.salt;
    this.formerBytes = 0; // the model has reserved them
  }

  @Override
  public TurnData duplicate(Payload given) {
    return new TurnData(this, given, origin, writesBefore(), new Overlay());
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
    return new TurnData(this, payload(), run, before, new Overlay());
  }

  /** Sets what chooses the rows of a migration, before the actor is called. */
  public void walkBy(TableWalks rows) {
    walks = rows;
  }

  @Override
  public Future<Rows> nextRows(Buffer table, Buffer after) {
    return walks.nextRows(table, after);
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
    if (decoded != null) {
      decoded.decodes(key, codec, bytes);
    }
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

  @Override
  public Turn put(Buffer key, Buffer value) {
    Buffer ownKey = keyToPut(key);
    Buffer ownValue = copy(value);
    return write(ownKey, ownValue, writes -> writes.put(ownKey, ownValue));
  }

  @Override
  public synchronized Turn put(Buffer key, Buffer value, Duration ttl) {
    Buffer ownKey = keyToPut(key);
    Buffer ownValue = copy(value);
    if (cache().isDeclared(ownKey)) { // it would not expire in the actor's memory
      check(() -> batch.refuse(
          ErrorCode.INVALID_ARGUMENT.failure("the key " + ownKey + " is a declared value, which cannot expire")));
    }
    return write(false, writes -> writes.put(ownKey, ownValue, ttl), () -> {
      cache().putExpiring(ownKey);
      own.put(ownKey, ownValue);
    });
  }

  private Buffer keyToPut(Buffer key) {
    if (stamp != null && StoredVersion.KEY.equals(key)) {
      check(() -> batch.refuse(
          ErrorCode.INVALID_ARGUMENT.failure("the key " + key + " holds the version of the partition")));
    }
    return copy(key);
  }

  @Override
  public Turn delete(Buffer key) {
    Buffer ownKey = copy(key);
    return write(ownKey, null, writes -> writes.delete(ownKey));
  }

  @Override
  public synchronized Turn clear(KeyRange range) {
    requireOpen();
    return write(range != null && cache().clearDeclared(range), writes -> writes.clear(range), () -> {
      cache().clear(range);
      own.clear(range);
    });
  }

  /** Writes one key; the value is null for a deletion. */
  private synchronized Turn write(Buffer key, Buffer value, Consumer<BatchClient> mutation) {
    if (cache().isDeclared(key)) {
      write(true, mutation, () -> own.put(key, value));
      cache().put(key, value);
      return this;
    }
    return write(false, mutation, () -> {
      cache().put(key, value);
      own.put(key, value);
    });
  }

  /**
   * Checks a write at once, and lets it take effect in its order.
   *
   * @param ofValues whether it changes declared values. They change in memory at once, because reading them cannot
   *     wait, and must reach the log in that order
   * @param show makes the write visible to reads
   */
  private synchronized Turn write(boolean ofValues, Consumer<BatchClient> mutation, Runnable show) {
    OperationQueue place = queue == null ? null : ofValues ? queue.last() : queue.current();
    if (place == null || place.isFree()) {
      check(() -> mutation.accept(batch));
      show.run();
      return this;
    }
    check(() -> {
      queuedWrites = queuedWrites == null ? new BatchClient(calls()) : queuedWrites;
      mutation.accept(queuedWrites);
      batch.refuse(queuedWrites.refusal());
    });
    Probes.reached("a write of a turn waits for an update");
    Runnable waiting = () -> {
      if (collect(() -> mutation.accept(batch))) { // a refusal fails the turn at its end
        show.run();
      }
    };
    waitingWrites = waitingWrites.isEmpty() ? new LinkedHashSet<>() : waitingWrites;
    waitingWrites.add(waiting);
    place.add(() -> takeEffect(waiting));
    return this;
  }

  private synchronized void takeEffect(Runnable waiting) {
    if (waitingWrites.remove(waiting)) {
      waiting.run();
    }
  }

  @Override
  boolean mustWait() {
    return queue != null && !queue.current().isFree();
  }

  @Override
  <T> Future<T> inOrder(Supplier<Future<T>> read) {
    if (hasEnded() || !mustWait()) {
      return read.get();
    }
    checkWaiting();
    Promise<Void> reached = Promise.promise();
    Future<T> result =
        CallerContext.later(CallerContext.of(calls().vertx()), reached.future().compose(now -> read.get()));
    queue.current().add(reached::complete);
    return result;
  }

  /**
   * Keeps the values of a newer version from the actor. The replica of a deposed leader applies its successor's
   * migrations while the turn is open, so an entry that is later than the turn has the version read again.
   */
  @Override
  <T> Future<T> screened(Future<T> read, Function<T, LongStream> revisions) {
    return stamp == null ? read : read.compose(found -> {
      if (revisions.apply(found).allMatch(written -> written <= revision())) {
        return read;
      }
      return readApplied(StoredVersion.KEY).compose(version -> stamp.mayRead(StoredVersion.of(version)) ? read
          : Future.failedFuture(ErrorCode.UNAVAILABLE.failure("another leader has migrated partition " + partition())));
    });
  }

  private void checkWaiting() {
    if (queue.size() >= MAX_WAITING_OPERATIONS) {
      check(() -> batch.refuse(ErrorCode.BATCH_TOO_LARGE.failure(
          "at most " + MAX_WAITING_OPERATIONS + " operations of a turn wait for an update")));
    }
  }

  @Override
  public <T> Future<T> update(Buffer key, Function<Buffer, T> change) {
    if (hasEnded()) {
      return Future.failedFuture(lateWrite());
    }
    Buffer ownKey = copy(key);
    Context caller = CallerContext.of(calls().vertx());
    Future<T> result = cache().isDeclared(ownKey)
        ? Future.succeededFuture(copy(cache().declared(ownKey))).map(change) : queueUpdate(ownKey, change, caller);
    // No handler runs within the queue. A failure is always late, which shows whether the actor waits for it.
    return operations().watch(
        result.succeeded() ? Contexts.succeeded(caller, result.result()) : CallerContext.later(caller, result));
  }

  private <T> Future<T> queueUpdate(Buffer key, Function<Buffer, T> change, Context caller) {
    queue = queue == null ? new OperationQueue() : queue;
    checkWaiting();
    Future<Buffer> ahead = read(key); // at once, so that the reads of several updates overlap
    Promise<T> result = Promise.promise();
    queue.current().addUpdate(inner -> {
      Future<Buffer> former = key != null && own.decides(key) ? Future.succeededFuture(own.get(key)) : ahead;
      former.onComplete(found -> CallerContext.run(caller, () -> {
        Future<Buffer> value = hasEnded() || found.failed()
            ? Future.failedFuture(hasEnded() ? isOver() : found.cause()) : Future.succeededFuture(found.result());
        result.handle(value.map(bytes -> inner.call(caller, () -> change.apply(bytes))));
        inner.close();
      }));
    });
    return result.future();
  }

  @Override
  public TurnOrigin origin() {
    return origin;
  }

  @Override
  public Timer timer() {
    return origin.timer();
  }

  @Override
  public String id() {
    return origin == TurnOrigin.REQUEST ? super.id() : origin.id();
  }

  @Override
  public Principal principal() {
    return origin == TurnOrigin.REQUEST ? super.principal() : origin.principal();
  }

  /** Returns what the causes of the turn's tasks, messages and timers follow from; null below feature level 12. */
  private Cause cause() {
    if (cause == null && featureLevel.getAsInt() >= FeatureLevel.LEVEL_12) {
      cause = Objects.requireNonNullElse(origin.cause(), new Cause(salt, now().toEpochMilli())).then(partition());
    }
    return cause;
  }

  @Override
  public Turn setCause(String text) {
    return use(Feature.NAMED_CAUSES, () -> {
      if (text != null && (text.isEmpty() || text.length() > MAX_CAUSE_CHARS)) {
        throw ErrorCode.INVALID_ARGUMENT.failure(
            "a cause has 1 to " + MAX_CAUSE_CHARS + " characters, and not " + text.length());
      }
      namedCause = text == null ? null : Cause.of("named", partition(), text);
      return this;
    });
  }

  @Override
  public String sender() {
    return origin.sender();
  }

  @Override
  public DeadLetter undelivered() {
    return origin.undelivered();
  }

  @Override
  public Answer answer() {
    return origin.answer();
  }

  @Override
  public Turn ask(String receiver, Payload payload, Payload onAnswer) {
    Sent sent = use(Feature.ANSWERS, () -> post(Duration.ZERO, receiver, payload));
    sent.onRefusal(onAnswer);
    sent.message.ask();
    return this;
  }

  @Override
  public Started askTyped(String receiver, Payload call) {
    TurnOutbox.Message message = use(Feature.ANSWERS, () -> post(Duration.ZERO, receiver, call).message);
    message.ask();
    return (ofSuccess, callback) -> use(() -> {
      rules.checkMethod(partition(), callback.method());
      int bytes = message.onAnswer(ofSuccess, callback);
      check(() -> batch.countOther(bytes));
      return null;
    });
  }

  @Override
  public OutgoingMessage sendAfter(Duration delay, String receiver, Payload payload) {
    return post(delay, receiver, payload);
  }

  private Sent post(Duration delay, String receiver, Payload payload) {
    UnaryOperator<Payload> carried = storing(Kind.MESSAGE, receiver, payload);
    TurnOutbox.Message message = use(() -> {
      outbox = outbox == null ? new TurnOutbox(principal()) : outbox;
      TurnOutbox.Message added = outbox.add(delay, receiver, payload == null ? null : carried.apply(payload));
      added.causedBy(namedCause);
      added.requireReadable(featureLevel);
      rules.checkMethod(receiver, payload);
      check(() -> batch.countOther(added.bytes()));
      return added;
    });
    return new Sent(message, carried);
  }

  /** A message of this turn. */
  private final class Sent implements OutgoingMessage, TurnWrites {
    private final TurnOutbox.Message message;
    private final UnaryOperator<Payload> carried; // adds the headers that the message passes on

    Sent(TurnOutbox.Message message, UnaryOperator<Payload> carried) {
      this.message = message;
      this.carried = carried;
    }

    @Override
    public void onRefusal(Payload undo) {
      use(() -> {
        int bytes = message.onRefusal(undo == null ? null : carried.apply(undo));
        message.requireReadable(featureLevel);
        rules.checkMethod(partition(), undo);
        check(() -> batch.countOther(bytes));
        return null;
      });
    }

    @Override
    public void refuse(BoroughException why) {
      TurnData.this.refuse(why);
    }
  }

  @Override
  public TaskResult taskResult() {
    return origin.taskResult();
  }

  @Override
  public Turn startTask(String key, String name, Payload input) {
    return use(() -> {
      String stored = rules.storedTaskName(name);
      Buffer encoded = TaskRules.encodeInput(startingTask(stored, input), principal());
      PayloadStreams.requireReadable(TaskRules.partsOfInput(encoded), featureLevel);
      return change(new TaskChange.Start(key, stored, encoded));
    });
  }

  @Override
  public Started startTyped(String key, Class<?> type, Payload call) {
    return use(Feature.TYPED_TASKS, () -> { // an earlier node would give the result to taskEnded
      String stored = rules.storedTaskName(type, call);
      TypedStart started = new TypedStart(
          new TaskChange.Start(key, stored, TaskRules.encodeInput(startingTask(stored, call), null)));
      change(started.change);
      return started;
    });
  }

  @Override
  public void setKeyInId(String key, String keyInId) {
    tasks.setKeyInId(key, keyInId);
  }

  @Override
  public int featureLevel() {
    return featureLevel.getAsInt();
  }

  @Override
  public int foundingLevel() {
    return calls().foundingLevel();
  }

  @Override
  public String storedNameOf(Class<?> type) {
    return rules.storedNameOf(type);
  }

  @Override
  public void checkTyped(Class<?> type, Payload call) {
    rules.storedTaskName(type, call);
    TaskRules.encodeInput(call, null);
  }

  @Override
  public void checkAsked(String receiver, Payload call) {
    new TurnOutbox(principal()).add(Duration.ZERO, receiver, call);
    rules.checkMethod(receiver, call);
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
        rules.checkMethod(partition(), callback.method());
        callbacks = callbacks.with(ofSuccess, callback);
        TaskChange.Start former = change;
        change = withCallbacks();
        tasks.replace(former, change);
        check(() -> batch.countOther(change.roughBytes() - former.roughBytes()));
        return null;
      });
    }
  }

  @Override
  public Turn cancelTask(String key) {
    return use(() -> change(new TaskChange.Cancel(key)));
  }

  private Turn change(TaskChange change) {
    tasks = tasks == null ? new TurnTasks(null) : tasks;
    int bytes = tasks.add(change, namedCause);
    check(() -> batch.countOther(bytes));
    return this;
  }

  private <T> T use(Supplier<T> write) {
    return use(Feature.MESSAGES, write);
  }

  /** Uses a feature. Its refusal fails the turn, and is what the turn's caller gets. */
  private synchronized <T> T use(Feature feature, Supplier<T> write) {
    requireOpen();
    try {
      feature.require(featureLevel.getAsInt());
      return write.get();
    } catch (BoroughException e) {
      refuse(e);
      throw e;
    }
  }

  @Override
  public synchronized void refuse(BoroughException why) {
    if (!released) {
      batch.refuse(why);
      refusedUse = refusedUse == null ? why : refusedUse;
    }
  }

  /** Checks the payload of a timer. A node of an earlier version would call another method than it names. */
  private Payload ofTimer(Payload given) {
    if (given != null && NamedTimers.isNamed(given)) {
      return use(Feature.NAMED_TIMERS, () -> given);
    }
    return given == null || !given.headers().contains(Timer.CALLS_METHOD) ? given : use(() -> {
      rules.checkMethod(partition(), given);
      return given;
    });
  }

  private BatchClient timers() {
    return batch.causedBy(namedCause != null ? namedCause : cause());
  }

  private Payload ofSingleTimer(Payload given) {
    return storing(Kind.TIMER, partition(), ofTimer(given)).apply(given);
  }

  @Override
  public Turn setTimer(String id, Instant due, Payload given) {
    check(() -> timers().setTimer(id, () -> StoredTimer.at(due), () -> 0, ofSingleTimer(given)));
    return this;
  }

  @Override
  public Turn setTimer(String id, Duration delay, Payload given) {
    check(() -> timers().setTimer(id, () -> StoredTimer.after(delay), () -> 0, ofSingleTimer(given)));
    return this;
  }

  @Override
  public Turn setPeriodic(String id, Duration every, Payload given) {
    check(() -> timers().setPeriodic(id, every, withPassedOn(ofTimer(given))));
    return this;
  }

  @Override
  public Turn setCron(String id, Cron cron, Payload given) {
    Timer running = timer(); // now() is an estimate, and may lie just before the time that is running
    Instant from = running != null && running.due().isAfter(now()) ? running.due() : now();
    use(Feature.SCHEDULES, () -> null);
    check(() -> timers().setCron(id, cron, from, withPassedOn(ofTimer(given))));
    return this;
  }

  @Override
  public Turn cancelTimer(String id) {
    check(() -> batch.cancelTimer(id));
    return this;
  }

  @Override
  public synchronized Turn onCommit(Handler<Long> handler) {
    if (released) {
      throw isOver();
    }
    commitHandlers.add(Objects.requireNonNull(handler, "handler"));
    return this;
  }

  @Override
  public synchronized void abort(HandlerException why) {
    if (released) {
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

  private void requireOpen() {
    if (released) {
      throw lateWrite();
    }
  }

  private BoroughException lateWrite() {
    LateWrites.log(partition(), "turn");
    return isOver();
  }

  private synchronized void check(Runnable write) {
    requireOpen();
    if (!collect(write)) {
      throw batch.refusal();
    }
  }

  /** Adds a write to the batch and reserves its memory. Returns false when the batch is refused. */
  private boolean collect(Runnable write) {
    write.run();
    long bytes = Math.max(batch.bytes(), queuedWrites == null ? 0 : queuedWrites.bytes());
    if (batch.refusal() == null && !reserve(formerBytes + bytes)) {
      batch.refuse(ByteBudget.exhausted());
    }
    return batch.refusal() == null;
  }

  /** Raises the reservation, or returns false. Reserves all at once, so that a lone turn may exceed its share. */
  private synchronized boolean reserve(long bytes) {
    if (bytes - reservedBytes < ByteBudget.COUNTED_BYTES || released) {
      return true;
    }
    account.release(reservedBytes);
    if (!account.tryReserve(bytes)) {
      account.reserve(reservedBytes);
      return false;
    }
    reservedBytes = bytes;
    return true;
  }

  /** Returns whether a write was refused because the node holds too many bytes. */
  private boolean isOverloaded() {
    return batch.refusal() != null && batch.refusal().code() == ErrorCode.OVERLOADED;
  }

  /**
   * Takes no more writes, and takes the turn out of the node's budget for good. An update that another thread has begun
   * too late will fail, but the writes behind it were accepted, and so belong to the turn.
   */
  private synchronized void closeWrites() {
    List.copyOf(waitingWrites).forEach(this::takeEffect);
    if (!released && reservedBytes > 0) {
      account.release(reservedBytes);
    }
    released = true;
  }

  @Override
  public void end() {
    closeWrites(); // the request that carries the writes to the log is counted by itself
    super.end();
  }

  @Override
  public <K, V> TypedTurn<K, V> as(Codec<K> keys, Codec<V> values) {
    return new Typed<>(this, keys, values);
  }

  /** Returns whether the turn has written something, has tried to, or was broken off by one of its operations. */
  public boolean hasWrites() {
    return batch.refusal() != null || !batch.isEmpty() || queuedWrites != null || operations().hasFailed();
  }

  /** Returns whether the turn sends messages or changes tasks, for which the partition may lack the capacity. */
  public boolean hasMessagesOrTasks() {
    return outbox != null || tasks != null;
  }

  /** Returns why a turn has failed, given how its actor has ended; null when it has succeeded. */
  public BoroughException failureOf(AsyncResult<?> ended) {
    if (refusedUse != null) {
      return refusedUse;
    }
    return ended.succeeded() ? null : isOverloaded() ? ByteBudget.exhausted() : Failures.of(ended.cause());
  }

  /** Does as {@link #failureOf}, also for a turn that was aborted, or whose actor has ignored a refused write. */
  public BoroughException abortOrFailureOf(AsyncResult<?> ended) {
    BoroughException failure = aborted != null ? aborted : failureOf(ended);
    return failure != null ? failure : batch.refusal();
  }

  /** Returns whether the turn has more writes than one command takes. */
  public boolean isTooLarge() {
    return batch.refusal() != null && batch.refusal().code() == ErrorCode.BATCH_TOO_LARGE;
  }

  /**
   * Returns the turn's writes as one command.
   *
   * @param outboxes how many times its usual capacity the partition's outbox has for the turn's messages
   * @throws io.borough.error.RejectedException when one of the writes was refused
   */
  public Command command(int outboxes) {
    int maxTasks = origin.isMigration() ? MIGRATION_TASKS : rules.maxTasks();
    long maxMessages = origin.isMigration() ? MIGRATION_OUTBOX : (long) outboxes * rules.maxOutbox();
    Command written = tasks == null ? batch.command() : tasks.addTo(batch.command(), maxTasks, this::cause);
    return outbox == null ? written : outbox.addTo(written, maxMessages,
        featureLevel.getAsInt() < FeatureLevel.LEVEL_11 ? 0 : salt, cause()); // an earlier node would show another id
  }

  /** Returns the turn's command, which is proposed now, with the partition's version if that is to be stored. */
  public Command withVersion(Command changes) {
    Buffer version = stamp == null || origin.isMigration() ? null : stamp.after(changes.mutations());
    if (version == null) {
      return changes;
    }
    cache().put(StoredVersion.KEY, version);
    own.put(StoredVersion.KEY, version);
    return changes.withLast(List.of(new Command.Mutation.Put(StoredVersion.KEY, version)));
  }

  /** Returns the delays of the turn's messages, in milliseconds. */
  public LongStream messageDelaysMs() {
    return outbox == null ? LongStream.empty() : outbox.delaysMs();
  }

  /** Returns how many delayed messages a turn that sends may release, so that its command keeps within the limits. */
  public int roomForReleases() {
    return outbox.roomForReleases(calls().limits().maxBatchBytes() / 2 - batch.bytes());
  }

  /** Has the command of a turn that sends put due delayed messages into their queues, before the turn's messages. */
  public void release(List<DueMessage> due) {
    outbox.release(due);
  }

  /** Adds the turn's writes to those of former turns. */
  public void addTo(Overlay writes) {
    writes.add(own);
  }

  /** A turn with typed keys and values. */
  private static final class Typed<K, V> extends TypedReadableData<K, V> implements TypedTurn<K, V> {
    private final TurnData turn;

    Typed(TurnData turn, Codec<K> keys, Codec<V> values) {
      super(turn, keys, values);
      this.turn = turn;
    }

    @Override
    public TypedTurn<K, V> put(K key, V value) {
      turn.put(keys.encode(key), values.encode(value));
      return this;
    }

    @Override
    public TypedTurn<K, V> put(K key, V value, Duration ttl) {
      turn.put(keys.encode(key), values.encode(value), ttl);
      return this;
    }

    @Override
    public Future<V> update(K key, UnaryOperator<V> change) {
      Buffer storedKey = copy(keys.encode(key));
      return turn.update(storedKey, bytes -> {
        V next = change.apply(bytes == null ? null : values.decode(bytes));
        turn.put(storedKey, values.encode(next));
        return next;
      });
    }

    @Override
    public TypedTurn<K, V> delete(K key) {
      turn.delete(keys.encode(key));
      return this;
    }
  }
}
