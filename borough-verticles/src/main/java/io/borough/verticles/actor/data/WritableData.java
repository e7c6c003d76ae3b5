package io.borough.verticles.actor.data;

import io.borough.KeyRange;
import io.borough.Payload;
import io.borough.Principal;
import io.borough.Turn;
import io.borough.TypedTurn;
import io.borough.codec.Codec;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.client.sweep.StoredVersion;
import io.borough.impl.client.write.BatchClient;
import io.borough.impl.client.write.LateWrites;
import io.borough.impl.client.write.Overlay;
import io.borough.impl.command.Command;
import io.borough.impl.encoding.JsonDepth;
import io.borough.impl.encoding.KeyPlaces;
import io.borough.impl.error.Failures;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.message.HandlerMessages.HandlerRequest;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.probe.Probes;
import io.borough.impl.service.ActorCalls.TurnWrites;
import io.borough.impl.spi.KeyUpdates;
import io.borough.impl.transport.Inbound;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * A {@link ReadableData} with the keys that a turn has written so far, and the batch that all its writes go into. A
 * write that the batch refuses throws, and fails the turn even if the actor catches that.
 *
 * <p>Thread: the actor's context. A write holds this object's lock, so one on another thread is either wholly part of
 * the turn, or comes after its end and is refused.
 */
abstract class WritableData extends ReadableData implements Turn, TurnWrites, KeyUpdates {
  final BatchClient batch; // written only by way of check
  final Overlay own; // the batch's keys, as reads see them
  boolean closed; // the turn is ending, and takes no more writes
  private final ByteBudget.Account account;
  private final long formerBytes; // the writes of former turns, which stay in memory while this turn is open
  private long reservedBytes;
  private volatile Updates updates; // created by the first update that has to read
  private BoroughException refusedUse; // the first rule of messages or tasks that the actor has broken, or null

  WritableData(LocalPartition partition, LeaderHint leader, Payload payload, TurnOrigin origin, Inbound<?> inbound,
      HandlerRequest request, Overlay before, Overlay own) {
    super(partition, leader, payload, origin, inbound, request, List.of(own, before));
    this.own = own;
    this.batch = new BatchClient(calls(), principal());
    this.account = partition.turnWrites().get();
    this.formerBytes = before.bytes();
    if (formerBytes >= ByteBudget.COUNTED_BYTES) {
      reservedBytes = formerBytes;
      account.reserve(reservedBytes);
    }
  }

  WritableData(WritableData model, Payload payload, TurnOrigin origin, Overlay before, Overlay own) {
    super(model, payload, origin, List.of(own, before));
    this.own = own;
    this.batch = new BatchClient(calls(), principal());
    this.account = model.account;
    this.formerBytes = 0; // the model has reserved them
  }

  @Override
  public Principal principal() {
    return origin() == TurnOrigin.REQUEST ? super.principal() : origin().principal();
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
      check(writes -> writes.refuse(
          ErrorCode.INVALID_ARGUMENT.failure("the key " + ownKey + " is a declared value, which cannot expire")));
    }
    return write(false, writes -> writes.put(ownKey, ownValue, ttl), () -> {
      cache().putExpiring(ownKey);
      own.put(ownKey, ownValue);
    });
  }

  private Buffer keyToPut(Buffer key) {
    if (local.stamp() != VersionStamp.NONE && StoredVersion.KEY.equals(key)) {
      check(writes -> writes.refuse(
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
    if (updates == null || !updates.tryDelayWrite(ofValues, mutation, show)) {
      check(mutation);
      show.run();
    }
    return this;
  }

  @Override
  public <T> Future<T> update(List<Buffer> places, Function<Buffer, T> change) {
    List<Buffer> all = possible(places);
    return all.size() == 1 ? updateKey(all.getFirst(), change)
        : updateAll(all, values -> change.apply(KeyPlaces.only(all, values)));
  }

  @Override
  public Buffer vacate(List<Buffer> places) {
    if (places.size() > 1) {
      List<Buffer> all = possible(places);
      updateAll(all, values -> { // the delete of an absent key would be an item of every feed
        IntStream.range(1, all.size()).filter(i -> values.get(i) != null).forEach(i -> delete(all.get(i)));
        return null;
      });
    }
    return places.getFirst();
  }

  private <T> Future<T> updateAll(List<Buffer> keys, Function<List<Buffer>, T> change) {
    if (hasEnded()) {
      return Future.failedFuture(lateWrite());
    }
    Context caller = CallerContext.of(calls().vertx());
    Updates queue = updates();
    Future<List<Buffer>> ahead = readMany(keys);
    return watched(caller, queue.update(() -> ahead.map(stored -> withOwn(keys, stored)), change, caller));
  }

  private synchronized List<Buffer> withOwn(List<Buffer> keys, List<Buffer> stored) {
    return IntStream.range(0, keys.size())
        .mapToObj(i -> own.decides(keys.get(i)) ? own.get(keys.get(i)) : stored.get(i)).toList();
  }

  private synchronized Future<Buffer> ownOr(Buffer key, Future<Buffer> stored) {
    return key != null && own.decides(key) ? Future.succeededFuture(own.get(key)) : stored;
  }

  private synchronized Updates updates() {
    updates = updates == null ? new Updates() : updates;
    return updates;
  }

  @Override
  public Object valueLock() {
    return own; // not this object, whose lock the runner takes, because an update's function may block
  }

  private <T> Future<T> updateKey(Buffer key, Function<Buffer, T> change) {
    if (hasEnded()) {
      return Future.failedFuture(lateWrite());
    }
    Buffer ownKey = copy(key);
    Context caller = CallerContext.of(calls().vertx());
    Future<T> result;
    if (cache().isDeclared(ownKey)) {
      result = Future.succeededFuture(copy(cache().declared(ownKey))).map(change);
    } else {
      Updates queue = updates();
      Future<Buffer> ahead = read(ownKey); // at once, so that the reads of several updates overlap
      result = queue.update(() -> ownOr(ownKey, ahead), change, caller);
    }
    return watched(caller, result);
  }

  /** No handler runs within the queue. A failure is always late, which shows whether the actor waits for it. */
  private <T> Future<T> watched(Context caller, Future<T> result) {
    return operations().watch(
        result.succeeded() ? Contexts.succeeded(caller, result.result()) : CallerContext.later(caller, result));
  }

  @Override
  boolean mustWait() {
    return updates != null && updates.mustWait();
  }

  @Override
  <T> Future<T> inOrder(Supplier<Future<T>> read) {
    return hasEnded() || !mustWait() ? read.get() : updates.delayRead(read);
  }

  /**
   * Keeps the values of a newer version from the actor. The replica of a deposed leader applies its successor's
   * migrations while the turn is open, so an entry that is later than the turn has the version read again.
   */
  @Override
  <T> Future<T> screened(Future<T> read, Function<T, LongStream> revisions) {
    VersionStamp stamp = local.stamp();
    return stamp == VersionStamp.NONE ? read : read.compose(found -> {
      if (revisions.apply(found).allMatch(written -> written <= revision())) {
        return read;
      }
      return readApplied(StoredVersion.KEY).compose(version -> stamp.mayRead(StoredVersion.of(version)) ? read
          : Future.failedFuture(ErrorCode.UNAVAILABLE.failure("another leader has migrated partition " + partition())));
    });
  }

  /** Adds a write to the batch, or throws why the batch is refused. */
  final synchronized Turn check(Consumer<BatchClient> write) {
    requireOpen();
    if (!collect(write)) {
      throw batch.refusal();
    }
    return this;
  }

  /** Adds a write to the batch and reserves its memory. Returns false when the batch is refused. */
  private boolean collect(Consumer<BatchClient> write) {
    write.accept(batch);
    if (batch.refusal() == null && !reserve(formerBytes + Math.max(batch.bytes(), delayedBytes()))) {
      batch.refuse(ByteBudget.exhausted());
    }
    return batch.refusal() == null;
  }

  /** Raises the reservation, or returns false. Reserves all at once, so that a lone turn may exceed its share. */
  private boolean reserve(long bytes) {
    if (bytes - reservedBytes < ByteBudget.COUNTED_BYTES) {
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

  private long delayedBytes() {
    return updates == null ? 0 : updates.delayedBytes();
  }

  /** Counts the bytes of a message or a task, which joins the batch only in the turn's command. */
  final Turn count(long bytes) {
    return check(writes -> writes.countOther(bytes));
  }

  /** Makes a write that may be refused. The refusal fails the turn, and is what the turn's caller gets. */
  final synchronized <T> T use(Supplier<T> write) {
    requireOpen();
    try {
      return write.get();
    } catch (BoroughException e) {
      refuse(e);
      throw e;
    }
  }

  @Override
  public synchronized void refuse(BoroughException why) {
    if (!closed) {
      batch.refuse(why);
      refusedUse = refusedUse == null ? why : refusedUse;
    }
  }

  @Override
  public Buffer withinDepth(String target, Codec<?> codec, Supplier<Buffer> encoding) {
    try {
      Buffer bytes = encoding.get();
      if (!JsonDepth.isExceeded(codec, bytes) || origin().isMigration()) { // it copies what a release has stored
        return bytes;
      }
    } catch (RuntimeException e) { // also anything that a user's codec throws
      if (!JsonDepth.isCauseOf(e)) {
        throw e;
      }
    }
    return use(() -> {
      throw JsonDepth.refusal("the JSON for " + target);
    });
  }

  private void requireOpen() {
    if (closed) {
      throw lateWrite();
    }
  }

  private BoroughException lateWrite() {
    LateWrites.log(partition(), "turn");
    return isOver();
  }

  @Override
  public void end() {
    synchronized (this) {
      if (updates != null) {
        updates.flushWrites();
      }
      if (!closed && reservedBytes > 0) {
        account.release(reservedBytes); // the request that carries the writes to the log is counted by itself
      }
      closed = true;
    }
    super.end();
  }

  /** Returns whether the turn has written something, has tried to, or was broken off by one of its operations. */
  public boolean hasWrites() {
    return batch.refusal() != null || !batch.isEmpty() || delayedBytes() > 0 || operations().hasFailed();
  }

  /** Returns why a turn has failed, given how its actor has ended; null when it has succeeded. */
  public BoroughException failureOf(AsyncResult<?> ended) {
    if (refusedUse != null) {
      return refusedUse;
    }
    return ended.succeeded() ? null
        : isRefusedAs(ErrorCode.OVERLOADED) ? ByteBudget.exhausted() : Failures.of(ended.cause());
  }

  final boolean isRefusedAs(ErrorCode code) {
    return batch.refusal() != null && batch.refusal().code() == code;
  }

  /** Returns the turn's command, which is proposed now, with the partition's version if that is to be stored. */
  public Command withVersion(Command changes) {
    Buffer version = local.stamp() == VersionStamp.NONE || origin().isMigration() ? null
        : local.stamp().after(changes.mutations());
    if (version == null) {
      return changes;
    }
    cache().put(StoredVersion.KEY, version);
    own.put(StoredVersion.KEY, version);
    return changes.withLast(List.of(new Command.Mutation.Put(StoredVersion.KEY, version)));
  }

  @Override
  public <K, V> TypedTurn<K, V> as(Codec<K> keys, Codec<V> values) {
    return new Typed<>(this, keys, values);
  }

  /** A turn's updates that have to read, and the reads and writes that wait behind them. */
  private final class Updates {
    private static final int MAX_WAITING_OPERATIONS = 1_000_000;

    private final OperationQueue queue = new OperationQueue();
    private final BatchClient delayed = new BatchClient(calls()); // checks and counts the writes that have had to wait
    private final Set<Runnable> waitingWrites = new LinkedHashSet<>(); // guarded by the turn's lock

    boolean mustWait() {
      return !queue.current().isFree();
    }

    /** Returns the size of the writes that have had to wait. */
    long delayedBytes() {
      return delayed.bytes();
    }

    /** Calls a function with the value that the operations before it leave. */
    <F, T> Future<T> update(Supplier<Future<F>> former, Function<F, T> change, Context caller) {
      checkWaiting();
      Promise<T> result = Promise.promise();
      queue.current().addUpdate(inner -> {
        former.get().onComplete(found -> CallerContext.run(caller, () -> {
          Future<F> value = hasEnded() ? Future.failedFuture(isOver())
              : found.failed() ? Future.failedFuture(found.cause()) : Future.succeededFuture(found.result());
          result.handle(value.map(bytes -> inner.call(caller, () -> change.apply(bytes))));
          inner.close();
        }));
      });
      return result.future();
    }

    <T> Future<T> delayRead(Supplier<Future<T>> read) {
      checkWaiting();
      Promise<Void> reached = Promise.promise();
      Future<T> result =
          CallerContext.later(CallerContext.of(calls().vertx()), reached.future().compose(now -> read.get()));
      queue.current().add(reached::complete);
      return result;
    }

    private void checkWaiting() {
      if (queue.size() >= MAX_WAITING_OPERATIONS) {
        check(writes -> writes.refuse(ErrorCode.BATCH_TOO_LARGE.failure(
            "at most " + MAX_WAITING_OPERATIONS + " operations of a turn wait for an update")));
      }
    }

    /** Checks a write and queues it, or returns false when it need not wait. The caller has the turn's lock. */
    boolean tryDelayWrite(boolean ofValues, Consumer<BatchClient> mutation, Runnable show) {
      OperationQueue place = ofValues ? queue.last() : queue.current();
      if (place.isFree()) {
        return false;
      }
      check(writes -> {
        mutation.accept(delayed);
        writes.refuse(delayed.refusal());
      });
      Probes.reached("a write of a turn waits for an update");
      Runnable waiting = () -> {
        if (collect(mutation)) { // a refusal fails the turn at its end
          show.run();
        }
      };
      waitingWrites.add(waiting);
      place.add(() -> takeEffect(waiting));
      return true;
    }

    /** An update that another thread has begun too late will fail, but the writes behind it were accepted. */
    void flushWrites() {
      List.copyOf(waitingWrites).forEach(this::takeEffect);
    }

    private void takeEffect(Runnable waiting) {
      synchronized (WritableData.this) {
        if (waitingWrites.remove(waiting)) {
          waiting.run();
        }
      }
    }
  }

  /** A turn with typed keys and values. */
  private static final class Typed<K, V> extends TypedReadableData<K, V> implements TypedTurn<K, V> {
    private final WritableData turn;

    Typed(WritableData turn, Codec<K> keys, Codec<V> values) {
      super(turn, keys, values);
      this.turn = turn;
    }

    @Override
    public TypedTurn<K, V> put(K key, V value) {
      List<Buffer> places = KeyPlaces.toWrite(keys, key);
      Buffer bytes = encoded(value);
      turn.put(turn.vacate(places), bytes);
      return this;
    }

    @Override
    public TypedTurn<K, V> put(K key, V value, Duration ttl) {
      List<Buffer> places = KeyPlaces.toWrite(keys, key);
      Buffer bytes = encoded(value);
      turn.put(turn.vacate(places), bytes, ttl);
      return this;
    }

    @Override
    public Future<V> update(K key, UnaryOperator<V> change) {
      List<Buffer> places = KeyPlaces.toWrite(keys, key).stream().map(ReadableData::copy).toList();
      return turn.update(places, bytes -> {
        V next = change.apply(bytes == null ? null : values.decode(bytes));
        Buffer changed = encoded(next);
        turn.put(turn.vacate(places), changed);
        return next;
      });
    }

    @Override
    public TypedTurn<K, V> delete(K key) {
      turn.delete(turn.vacate(KeyPlaces.toRead(keys, key)));
      return this;
    }

    private Buffer encoded(V value) {
      return turn.withinDepth("an entry", values, () -> values.encode(value));
    }
  }
}
