package io.borough.verticles.actor.data;

import io.borough.Entry;
import io.borough.EntryIterator;
import io.borough.EntryStream;
import io.borough.Invocation.Kind;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.ScanOptions;
import io.borough.TypedReadTurn;
import io.borough.codec.Codec;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.async.OpenOperations;
import io.borough.impl.client.call.PartitionCalls;
import io.borough.impl.client.scan.FailedScan;
import io.borough.impl.client.scan.ScanIterator;
import io.borough.impl.client.scan.ScanList;
import io.borough.impl.client.write.Overlay;
import io.borough.impl.codec.KeptValue;
import io.borough.impl.error.Failures;
import io.borough.impl.intercept.CallTarget;
import io.borough.impl.intercept.ServedCall;
import io.borough.impl.message.HandlerMessages.HandlerRequest;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.StorageMessages.ReadReply;
import io.borough.impl.message.StorageMessages.ReadResult;
import io.borough.impl.message.StorageMessages.ScanEntry;
import io.borough.impl.message.StorageMessages.ScanPage;
import io.borough.impl.payload.SentStreams;
import io.borough.impl.probe.Probes;
import io.borough.impl.service.ActorCalls;
import io.borough.impl.spi.ContextOfCall;
import io.borough.impl.spi.KeyUpdates;
import io.borough.impl.stream.OutboundStream;
import io.borough.impl.transport.Inbound;
import io.borough.impl.wire.WireMessage;
import io.borough.options.RequestOptions;
import io.borough.verticles.actor.memory.ActiveMemory;
import io.borough.verticles.actor.memory.ActorWeight;
import io.borough.verticles.admission.ReceivedCall;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;

/**
 * A partition as an actor reads it: this node's replica, with the writes of turns that are on their way to it. Its
 * owner sees to it that nothing else is written to the partition meanwhile, or has the actor read again. Values that
 * the actor's {@link ValueCache} has are not read from the replica.
 *
 * <p>Thread: the actor's context.
 */
public class ReadableData extends ReceivedCall
    implements TurnCalls.Source, ActorCalls.LoadedValues, KeptValue.Holder, KeyUpdates.Reads, ContextOfCall {
  /** The most turns that wait for one another. */
  static final int MAX_CALL_DEPTH = 32;

  private static final long READ_MS = 10_000; // of one read of this node's own disk
  /** Of so many reads from the cache one completes later, because a loop of completed futures fills the stack. */
  private static final int HITS_PER_TASK = 64;

  final LocalPartition local;
  private final TurnOrigin origin;
  private final LeaderHint leader;
  private final PartitionCalls partition;
  private final Payload payload;
  private final List<Overlay> writes;
  private final List<String> callStack;
  private final OpenOperations operations = OpenOperations.ofActor();
  private Consumer<Object> discard = unused -> { };
  private StoredReads storedReads; // null outside of the test kit
  private HandlerRequest awaitedBy; // null when no caller waits for this call
  private boolean holdsPartition = true;
  private TurnCalls.Outlet outlet;
  private Future<?> formerWrites;
  private volatile CallScans scans; // null until the first scan
  private ValueCache cache; // of the actor that is called
  private int hits;
  private Context ownContext;
  private ServedCall served; // null without a tracer and interceptors
  private int stored; // the payloads that were given the headers of served
  private long nowMs;
  private long clockLagMs;
  private long revision;

  /** Decides when the reads of stored values complete, for the test kit. */
  public interface StoredReads {
    /** Returns the values of keys, which {@code store} reads from the cache or the disk. */
    Future<List<Buffer>> read(List<Buffer> keys, Supplier<Future<List<Buffer>>> store);
  }

  /**
   * Creates the data of one call.
   *
   * @param leader this node's leadership of the partition's shard
   * @param payload the request, or null while an actor is activated
   * @param inbound by which the request has come; null without a caller
   * @param request names the partitions whose turns wait for this one
   * @param writes those that may not be applied yet, the last ones first; not changed
   */
  ReadableData(LocalPartition partition, LeaderHint leader, Payload payload, TurnOrigin origin, Inbound<?> inbound,
      HandlerRequest request, List<Overlay> writes) {
    super(partition.callers(), inbound, request);
    this.callStack = request == null ? List.of() : request.callStack();
    this.awaitedBy = request;
    this.local = partition;
    this.origin = origin;
    this.leader = leader;
    this.partition = partition.calls();
    this.payload = payload;
    this.writes = writes;
  }

  /** Creates data with the call, the time and the revision of the model. */
  ReadableData(ReadableData model, Payload payload, TurnOrigin origin, List<Overlay> writes) {
    super(model);
    this.callStack = model.callStack;
    this.served = model.served;
    this.ownContext = model.ownContext == null ? null : Contexts.copy(model.ownContext);
    this.awaitedBy = model.awaitedBy;
    this.holdsPartition = model.holdsPartition;
    this.local = model.local;
    this.origin = origin;
    this.leader = model.leader;
    this.partition = model.partition;
    this.payload = payload;
    this.writes = writes;
    begin(model.nowMs, model.clockLagMs, model.revision);
    connect(model.outlet, model.formerWrites);
  }

  /**
   * Returns a copy of this call's data, as it was before the actor was called, for the test kit. Its writes are
   * never proposed. The caller ends it.
   */
  public ReadableData duplicate(Payload given) {
    return new ReadableData(this, given, origin, writes);
  }

  /** Returns the data from which a second actor is activated for a {@link #duplicate}. The caller ends it. */
  public final ReadableData duplicateForActivation() {
    ReadableData state = new ReadableData(this, null, TurnOrigin.READ, List.of(writesBefore()));
    state.use(new ValueCache()); // that actor reads the store, as after a fail-over
    return state;
  }

  /** Returns the writes of former turns that may not be applied yet. */
  final Overlay writesBefore() {
    return writes.get(writes.size() - 1);
  }

  final PartitionCalls calls() {
    return partition;
  }

  /** Sets the shard's time and revision, before the actor is called. */
  final void begin(long shardMs, long lagMs, long shardRevision) {
    nowMs = shardMs;
    clockLagMs = lagMs;
    revision = shardRevision;
  }

  /** Returns how far the log's clock, by which entries expire, is behind {@link #now}. */
  public final long clockLagMs() {
    return clockLagMs;
  }

  /**
   * Sets the way of the calls to other partitions, before the actor is called.
   *
   * @param writes completes when the writes of former turns that this data shows are applied
   */
  final void connect(TurnCalls.Outlet calls, Future<?> writes) {
    outlet = calls;
    formerWrites = writes;
  }

  /**
   * Notes that the data is a second actor's, which the partition's queue does not wait for.
   *
   * @param caller the request that waits for that actor; null for an activation
   */
  public final void runBesideTurn(HandlerRequest caller) {
    holdsPartition = false;
    awaitedBy = caller;
  }

  @Override
  public final boolean holdsPartition() {
    return holdsPartition;
  }

  @Override
  public final HandlerRequest awaitedBy() {
    return awaitedBy;
  }

  @Override
  public final Future<?> formerWrites() {
    return formerWrites;
  }

  /** Returns whether calls leave unchecked, as those of other code do: here when the read or activation has ended. */
  @Override
  public boolean isSettled() {
    return hasEnded();
  }

  /** Sets the values of the actor, before it is called or the data is read. */
  public final void use(ValueCache values) {
    cache = values;
  }

  /** Sets what reads stored values, before the actor is called. */
  public final void readBy(StoredReads reads) {
    storedReads = reads;
  }

  /** Sets what takes the actor's result when one of its operations fails the call. */
  public final void discardBy(Consumer<Object> unused) {
    discard = unused;
  }

  /** Returns the outcome of the actor's call, which includes the operations that it has begun; null for null. */
  public final <T> Future<T> outcomeOf(Future<T> result) {
    return result == null ? null : operations.outcomeOf(result, discard);
  }

  /** Fails the call as a failed operation does. */
  public final void failUnlessEnded(Throwable cause) {
    if (!hasEnded()) {
      operations.fail(cause);
    }
  }

  final OpenOperations operations() {
    return operations;
  }

  /** Returns whether a read that is called now must wait for an update. */
  boolean mustWait() {
    return false;
  }

  /** Begins a read when the operations that were called before it have taken effect. */
  <T> Future<T> inOrder(Supplier<Future<T>> read) {
    return read.get();
  }

  /** Returns what has caused the call. */
  @Override
  public final TurnOrigin origin() {
    return origin;
  }

  /** Sets the call whose trace and headers go with what the actor sends, before the actor is called. */
  public final void observe(ServedCall call) {
    served = call;
  }

  /** Sets the duplicated context that this call alone has, before the actor is called. */
  public final void runOn(Context own) {
    ownContext = own;
  }

  @Override
  public final Context ownContext() {
    return ownContext;
  }

  /** Returns a payload, which may be null, with the headers that interceptors pass on. */
  final Payload withPassedOn(Payload given) {
    return served == null ? given : served.withPassedOn(given);
  }

  /** Records that a payload is stored for a partition's later turn, and returns what adds this call's headers. */
  final UnaryOperator<Payload> storing(Kind kind, String receiver, Payload given) {
    return served == null || receiver == null || hasEnded() ? UnaryOperator.identity()
        : served.storing(partition.targetOf(kind, receiver, given), stored++);
  }

  /** Records that a task is started, and returns its input with this call's headers. */
  final Payload startingTask(String name, Payload given) {
    Payload input = ServedCall.withoutInherited(given);
    return served == null ? input
        : served.startingTask(new CallTarget(Kind.TASK, partition.name(), served.pattern(), name, true), stored++,
            input);
  }

  public final ValueCache cache() {
    return cache;
  }

  @Override
  public Buffer loaded(Buffer key) {
    if (hasEnded()) {
      throw isOver();
    } else if (!cache.isDeclared(key)) {
      throw new IllegalStateException("the actor of partition " + partition.name() + " has not declared " + key);
    }
    return cache.declared(key);
  }

  @Override
  public KeptValue kept(Buffer key) {
    return cache.kept(key);
  }

  @Override
  public void keep(Buffer key, Buffer bytes, KeptValue parsed) {
    if (!hasEnded()) { // the weight of an idle actor must not change
      cache.keep(key, bytes, parsed);
    }
  }

  @Override
  public final void weighFields(long bytes, boolean worthKeeping) {
    if (bytes < 0) {
      throw new IllegalArgumentException("bytes: " + bytes + " is negative");
    } else if (cache != null && cache.weight() != null) {
      cache.weight().setFields(bytes, worthKeeping);
    }
  }

  @Override
  public Instant now() {
    return Instant.ofEpochMilli(nowMs);
  }

  @Override
  public long revision() {
    return revision;
  }

  @Override
  public final LeaderHint leader() {
    return leader;
  }

  @Override
  public String partition() {
    return partition.name();
  }

  @Override
  public Payload payload() {
    return payload;
  }

  @Override
  public Partition otherPartition(String name) {
    return local.cluster().partition(name, new TurnCalls(this, outlet));
  }

  @Override
  public Future<Payload> request(String otherPartition, Payload request, RequestOptions options) {
    List<String> waiting = new ArrayList<>();
    if (!hasEnded()) { // otherwise nothing waits any more, as when a turn's commit is told to others
      waiting.addAll(callStack);
      waiting.add(partition.name());
    }
    if (waiting.contains(otherPartition) || waiting.size() > MAX_CALL_DEPTH) {
      return Future.failedFuture(SentStreams.unsent(request, ErrorCode.WOULD_DEADLOCK.failure("partition "
          + otherPartition + " is asked by turns that wait for one another: " + String.join(" -> ", waiting))));
    }
    return local.cluster()
        .request(otherPartition, withPassedOn(request), options, waiting, new TurnCalls(this, outlet));
  }

  @Override
  public Future<Buffer> get(Buffer key) {
    Buffer asked = mustWait() ? copy(key) : key;
    return operations.watch(inOrder(() -> read(asked)));
  }

  @Override
  public Future<Buffer> getFirst(List<Buffer> places) {
    return places.size() == 1 ? get(places.getFirst())
        : operations.watch(inOrder(() -> readMany(possible(places)).map(ReadableData::firstOf)));
  }

  final List<Buffer> possible(List<Buffer> places) {
    return partition.limits().possible(places);
  }

  private static Buffer firstOf(List<Buffer> values) {
    return values.stream().filter(Objects::nonNull).findFirst().orElse(null);
  }

  static Buffer copy(Buffer bytes) {
    return bytes == null ? null : bytes.copy(); // the actor may change its own buffer before the turn ends
  }

  /** Reads a value with the writes that have taken effect so far. */
  final Future<Buffer> read(Buffer key) {
    BoroughException bad = hasEnded() ? isOver() : partition.limits().ofKey(key);
    if (bad != null) {
      return Future.failedFuture(bad);
    }
    synchronized (this) { // another thread of the turn may write
      for (Overlay each : writes) {
        if (each.decides(key)) {
          return Future.succeededFuture(each.get(key));
        }
      }
    }
    return stored(List.of(key)).map(values -> values.get(0));
  }

  /** Reads a value for the node itself, without an actor and its cache. */
  public final Future<Buffer> readUncached(Buffer key) {
    return writesBefore().decides(key) ? Future.succeededFuture(writesBefore().get(key)) : readApplied(key);
  }

  final Future<Buffer> readApplied(Buffer key) {
    return whileHeld(partition.readOwnReplica(leader.shard(), List.of(key), READ_MS))
        .map(reply -> reply.found().get(0).value());
  }

  /** Returns whether a read has failed because the partition has left its shard. */
  public static boolean isMoved(Throwable cause) {
    return cause instanceof BoroughException known && known.code() == ErrorCode.PARTITION_MOVED;
  }

  /** Fails the call when a split takes the partition away, whatever the actor makes of that: it runs again. */
  private <T> Future<T> whileHeld(Future<T> read) {
    return read.andThen(done -> {
      if (isMoved(done.cause())) {
        operations.fail(done.cause());
      }
    });
  }

  /** Counts a read of an actor that is being loaded. Without memory the load fails, whatever the actor makes of it. */
  private <T extends WireMessage> Future<T> weighed(Future<T> read) {
    ActorWeight weight = cache == null ? null : cache.weight();
    return weight == null || !weight.isLoading() ? read : read.transform(done -> {
      if (done.succeeded() ? weight.tryRead(done.result().heldBytes())
          : Failures.of(done.cause()).code() != ErrorCode.OVERLOADED || !weight.stopLoad()) {
        return read;
      }
      BoroughException full = ActiveMemory.exhausted();
      operations.fail(full);
      return Future.failedFuture(full);
    });
  }

  /** Returns a read of the replica, which fails if the actor must not see the entries of these revisions. */
  <T> Future<T> screened(Future<T> read, Function<T, LongStream> revisions) {
    return read;
  }

  @Override
  public Future<List<Buffer>> getMany(List<Buffer> keys) {
    List<Buffer> asked = keys != null && mustWait() ? keys.stream().map(ReadableData::copy).toList() : keys;
    return operations.watch(inOrder(() -> readMany(asked)));
  }

  final Future<List<Buffer>> readMany(List<Buffer> keys) {
    if (hasEnded() || keys == null) {
      return Future.failedFuture(hasEnded() ? isOver() : ErrorCode.INVALID_ARGUMENT.failure("the keys are null"));
    }
    List<Buffer> values = new ArrayList<>(keys.size());
    List<Buffer> asked = new ArrayList<>(); // of the cache or the store
    List<Integer> places = new ArrayList<>(); // of these keys' values
    for (Buffer key : keys) {
      BoroughException bad = partition.limits().ofKey(key);
      if (bad != null) {
        return Future.failedFuture(bad);
      }
      synchronized (this) {
        Overlay deciding = writes.stream().filter(each -> each.decides(key)).findFirst().orElse(null);
        if (deciding == null) {
          asked.add(key);
          places.add(values.size());
        }
        values.add(deciding == null ? null : deciding.get(key));
      }
    }
    return asked.isEmpty() ? Future.succeededFuture(values) : stored(asked).map(found -> {
      for (int i = 0; i < places.size(); i++) {
        values.set(places.get(i), found.get(i));
      }
      return values;
    });
  }

  /** Reads keys that no pending write decides: from the cache if it has them all, otherwise from the store. */
  private Future<List<Buffer>> stored(List<Buffer> keys) {
    return storedReads == null ? cachedOrStored(keys) : storedReads.read(keys, () -> cachedOrStored(keys));
  }

  private Future<List<Buffer>> cachedOrStored(List<Buffer> keys) {
    ValueCache values = cache;
    List<Buffer> cached = values.find(keys, partition.limits().maxBatchBytes());
    if (cached != null) {
      return ++hits % Probes.limit("the cached reads of a task", HITS_PER_TASK, 1) != 0
          ? CallerContext.succeeded(partition.vertx(), cached)
          : CallerContext.later(CallerContext.of(partition.vertx()), Future.succeededFuture(cached));
    }
    long writesBefore = values.writes();
    List<Buffer> asked = keys.stream().map(Buffer::copy).toList(); // the actor may change its own buffers
    Future<ReadReply> read = weighed(whileHeld(partition.readOwnReplica(leader.shard(), asked, READ_MS)));
    return screened(read, reply -> reply.found().stream().mapToLong(ReadResult::revision)).map(reply -> {
      values.fill(asked, reply.found(), writesBefore);
      return reply.found().stream().map(ReadResult::value).toList();
    });
  }

  @Override
  public Future<List<Entry>> list(ScanOptions options) {
    if (hasEnded() || options == null) {
      return Future.failedFuture(refusedScan());
    }
    return operations.watch(ScanList.of(CallerContext.promise(partition.vertx()),
        all -> partition.stream(pages(all, false)), new ScanOptions(options).setKeys(true).setValues(true),
        partition.limits()));
  }

  @Override
  public EntryStream scan(ScanOptions options) {
    if (hasEnded() || options == null) {
      return new FailedScan(refusedScan());
    }
    TurnPages pages = pages(options, false);
    return new TurnScan(partition.stream(pages), pages, operations);
  }

  @Override
  public EntryIterator iterator(ScanOptions options) {
    return hasEnded() || options == null ? new FailedScan(refusedScan())
        : new TurnScan.Steps(new ScanIterator(partition.vertx(), pages(options, true)), operations);
  }

  private BoroughException refusedScan() {
    return hasEnded() ? isOver() : ErrorCode.INVALID_ARGUMENT.failure("the options are null");
  }

  private synchronized Future<Overlay> writtenSoFar() {
    Overlay written = new Overlay(); // a copy, so that the turn may write while it scans
    for (int i = writes.size() - 1; i >= 0; i--) {
      written.add(writes.get(i));
    }
    return Future.succeededFuture(written);
  }

  private TurnPages pages(ScanOptions options, boolean hold) {
    if (scans == null) {
      scans = new CallScans();
    }
    TurnPages pages = new TurnPages(partition, leader.shard(), new ScanOptions(options), hold,
        inOrder(this::writtenSoFar), operations, this::screenedPage, scans::remove);
    scans.add(pages);
    return pages;
  }

  private Future<ScanPage> screenedPage(Future<ScanPage> read) {
    Future<ScanPage> page =
        screened(weighed(whileHeld(read)), found -> found.entries().stream().mapToLong(ScanEntry::revision));
    return page.transform(done -> hasEnded() ? Future.failedFuture(isOver()) : page);
  }

  /** Ends the call, and the scans that its reply does not keep. What the actor still does with this data fails. */
  @Override
  public void end() {
    super.end();
    if (scans != null) {
      scans.endCall();
    }
  }

  /** Returns the outcome of a call whose reply is sent, once the scans that the reply may read have their snapshots. */
  public final <T> Future<T> keepScansFor(Future<T> outcome) {
    if (outcome == null || outcome.isComplete() && scans == null) {
      return outcome;
    }
    return outcome.compose(result -> scans != null && result instanceof Payload reply && !reply.streamNames().isEmpty()
        ? scans.keepFor(reply).onFailure(cause -> discard.accept(reply)).map(result) : Future.succeededFuture(result));
  }

  /** Closes the scans that {@link #keepScansFor} has kept, when the streams of the reply have ended. */
  public final void closeScansAfter(List<OutboundStream> sent) {
    if (scans != null) {
      Future.join(sent.stream().map(OutboundStream::ended).toList()).onComplete(ended -> scans.closeAll());
    }
  }

  public final BoroughException isOver() {
    return ErrorCode.TURN_OVER.failure("the turn of partition " + partition.name() + " has ended");
  }

  @Override
  public <K, V> TypedReadTurn<K, V> as(Codec<K> keys, Codec<V> values) {
    return new TypedReadableData<>(this, keys, values);
  }
}
