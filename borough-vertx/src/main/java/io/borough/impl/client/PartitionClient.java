package io.borough.impl.client;

import io.borough.BlobStream;
import io.borough.Entry;
import io.borough.EntryIterator;
import io.borough.EntryStream;
import io.borough.KeyRange;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.ScanOptions;
import io.borough.Timer;
import io.borough.Transaction;
import io.borough.TypedPartition;
import io.borough.WriteBatch;
import io.borough.codec.Codec;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Deadline;
import io.borough.impl.client.request.SizeLimits;
import io.borough.impl.client.request.StoredTimer;
import io.borough.impl.client.routing.RequestRouter;
import io.borough.impl.client.routing.RetryPolicy;
import io.borough.impl.client.scan.FailedScan;
import io.borough.impl.client.scan.ScanIterator;
import io.borough.impl.client.scan.ScanList;
import io.borough.impl.client.scan.ScanPages;
import io.borough.impl.client.scan.ScanStream;
import io.borough.impl.command.Command;
import io.borough.impl.message.Ack;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.RaftMessages.InfoReply;
import io.borough.impl.message.RaftMessages.InfoRequest;
import io.borough.impl.message.RaftMessages.WriteReply;
import io.borough.impl.message.RaftMessages.WriteRequest;
import io.borough.impl.message.StorageMessages.CompactRequest;
import io.borough.impl.message.StorageMessages.PropertyReply;
import io.borough.impl.message.StorageMessages.PropertyRequest;
import io.borough.impl.message.StorageMessages.ReadReply;
import io.borough.impl.message.StorageMessages.ReadRequest;
import io.borough.impl.message.StorageMessages.ReadResult;
import io.borough.impl.message.StorageMessages.ScanPage;
import io.borough.impl.message.StorageMessages.SizeReply;
import io.borough.impl.message.StorageMessages.SizeRequest;
import io.borough.impl.message.StorageMessages.TimersRequest;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.Feature;
import io.borough.impl.topology.ShardId;
import io.borough.impl.wire.WireMessage;
import io.borough.info.PartitionInfo;
import io.borough.info.ReplicaInfo;
import io.borough.options.Consistency;
import io.borough.options.ReadOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/** Implements a partition: checks the arguments of a call and sends the call to the leader of the shard. */
public final class PartitionClient implements Partition {
  private final ClientRuntime node;
  private final String name;
  private final LeaderHint fence;
  private final LongSupplier timeoutMs; // of an operation that begins now

  /**
   * A partition.
   *
   * @param fence the node's own leadership that writes must not outlive, or null
   * @param timeoutMs the deadline of each operation
   */
  PartitionClient(ClientRuntime node, String name, LeaderHint fence, long timeoutMs) {
    this(node, SizeLimits.name(name), fence, () -> timeoutMs);
  }

  private PartitionClient(ClientRuntime node, String name, LeaderHint fence, LongSupplier timeoutMs) {
    this.node = node;
    this.name = name;
    this.fence = fence;
    this.timeoutMs = timeoutMs;
  }

  /** Returns this partition for the steps of one call: each of its operations gets the time that is left. */
  private PartitionClient until(Deadline deadline) {
    return new PartitionClient(node, name, fence, deadline::remainingMs);
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public Future<Buffer> get(Buffer key) {
    return getEntry(key).map(PartitionClient::value);
  }

  @Override
  public Future<Buffer> get(Buffer key, ReadOptions options) {
    return getEntry(key, options).map(PartitionClient::value);
  }

  private static Buffer value(Entry entry) {
    return entry == null ? null : entry.value();
  }

  @Override
  public Future<Entry> getEntry(Buffer key) {
    return read(key, false, timeoutMs.getAsLong());
  }

  @Override
  public Future<Entry> getEntry(Buffer key, ReadOptions options) {
    return options == null ? isNull("options")
        : read(key, options.getConsistency() == Consistency.LOCAL, options.getTimeoutMs());
  }

  private Future<Entry> read(Buffer key, boolean local, long deadlineMs) {
    BoroughException bad = node.limits().ofKey(key);
    if (bad != null) {
      return node.failed(bad);
    }
    Buffer asked = key.copy(); // the caller may change its own buffer
    return read(List.of(asked), local, deadlineMs).map(reply -> entry(asked, reply.found().get(0)));
  }

  private static Entry entry(Buffer key, ReadResult found) {
    return found.value() == null ? null
        : new Entry(key, found.value(), found.revision(), ScanPages.instant(found.expiresMs()));
  }

  @Override
  public Future<List<Buffer>> getMany(List<Buffer> keys) {
    return getEntries(keys).map(entries -> entries.stream().map(PartitionClient::value).collect(Collectors.toList()));
  }

  @Override
  public Future<List<Entry>> getEntries(List<Buffer> keys) {
    if (keys == null) {
      return isNull("keys");
    }
    BoroughException many = SizeLimits.ofReadKeys(keys.size());
    if (many != null) {
      return node.failed(many);
    }
    List<Buffer> asked = new ArrayList<>(keys.size());
    long bytes = 0;
    for (Buffer key : keys) {
      BoroughException bad = node.limits().ofKey(key);
      if (bad == null) {
        bytes += key.length() + Integer.BYTES;
        bad = node.limits().ofBatch(bytes);
      }
      if (bad != null) {
        return node.failed(bad);
      }
      asked.add(key.copy());
    }
    return read(asked, false, timeoutMs.getAsLong()).map(reply -> {
      List<Entry> entries = new ArrayList<>(asked.size());
      for (int i = 0; i < asked.size(); i++) {
        entries.add(entry(asked.get(i), reply.found().get(i)));
      }
      return entries;
    });
  }

  private Future<ReadReply> read(List<Buffer> keys, boolean local, long deadlineMs) {
    RetryPolicy kind = local ? RetryPolicy.LOCAL_READ : RetryPolicy.READ;
    return call((shard, busId) -> new ReadRequest(shard, local, name, keys), kind, null, deadlineMs);
  }

  @Override
  public Future<Long> put(Buffer key, Buffer value) {
    return new BatchClient(this).put(key, value).write();
  }

  @Override
  public Future<Long> put(Buffer key, Buffer value, Duration ttl) {
    return new BatchClient(this).put(key, value, ttl).write();
  }

  @Override
  public Future<Long> delete(Buffer key) {
    return new BatchClient(this).delete(key).write();
  }

  @Override
  public Future<Long> compareAndPut(Buffer key, Buffer value, long expectedRevision) {
    return new BatchClient(this).expect(key, expectedRevision).put(key, value).write();
  }

  @Override
  public Future<Long> compareAndPut(Buffer key, Buffer value, long expectedRevision, Duration ttl) {
    return new BatchClient(this).expect(key, expectedRevision).put(key, value, ttl).write();
  }

  @Override
  public Future<Long> compareAndDelete(Buffer key, long expectedRevision) {
    return new BatchClient(this).expect(key, expectedRevision).delete(key).write();
  }

  @Override
  public WriteBatch batch() {
    return new BatchClient(this);
  }

  @Override
  public Future<Long> putBlob(Buffer key, ReadStream<Buffer> stream) {
    return stream == null ? isNull("contents of the blob") : blob(key, blob -> blob.put(stream));
  }

  @Override
  public Future<BlobStream> getBlob(Buffer key) {
    return blob(key, BlobClient::get);
  }

  @Override
  public Future<Boolean> deleteBlob(Buffer key) {
    return blob(key, BlobClient::delete);
  }

  private <T> Future<T> blob(Buffer key, Function<BlobClient, Future<T>> use) {
    BoroughException bad = BlobClient.refusal(node.limits(), key);
    try {
      return bad != null ? node.failed(bad)
          : use.apply(new BlobClient(this, this::lease, CallerContext.of(node.vertx()), node.limits(), key));
    } catch (BoroughException e) { // not started, or stopped
      return node.failed(e);
    }
  }

  /** Returns a lease, not acquired yet, on the keys that begin with a prefix. */
  UploadLease lease(Buffer prefix) {
    return new UploadLease(this, CallerContext.of(node.vertx()), prefix, timeoutMs.getAsLong());
  }

  @Override
  public <T> Future<T> transact(Function<Transaction, Future<T>> work) {
    if (work == null) {
      return isNull("contents of the transaction");
    }
    try {
      Deadline deadline = Deadline.after(timeoutMs.getAsLong());
      return new TransactionRun<>(until(deadline), CallerContext.of(node.vertx()), deadline, work).start();
    } catch (BoroughException e) { // not started, or stopped
      return node.failed(e);
    }
  }

  @Override
  public Future<Long> clear(KeyRange range) {
    return new BatchClient(this).clear(range).write();
  }

  @Override
  public Future<Long> drop() {
    return new BatchClient(this).drop().write();
  }

  @Override
  public Future<Long> setTimer(String id, Instant due, Payload payload) {
    return new BatchClient(this).setTimer(id, () -> StoredTimer.at(due), () -> 0, payload).write();
  }

  @Override
  public Future<Long> setPeriodic(String id, Duration every, Payload payload) {
    return new BatchClient(this).setPeriodic(id, every, payload).write();
  }

  @Override
  public Future<Long> cancelTimer(String id) {
    return new BatchClient(this).cancelTimer(id).write();
  }

  @Override
  public Future<List<Timer>> timers(String after, int limit) {
    BoroughException bad = StoredTimer.refusalOf(after, limit);
    return bad != null ? node.failed(bad) : this.<ScanPage>call((shard, busId) -> {
      Feature.TIMER_LISTS.require(featureLevel()); // an earlier version does not know the message
      return new TimersRequest(shard, name, after == null ? Buffer.buffer() : Buffer.buffer(after), limit);
    }, RetryPolicy.READ).map(page -> page.entries().stream()
        .map(entry -> StoredTimer.of(entry.value()).toTimer(entry.key(), entry.expiresMs())).toList());
  }

  /** Returns the cluster's feature level. */
  int featureLevel() {
    return node.routes().featureLevel();
  }

  /** Sends one atomic write. */
  Future<Long> write(Command command) {
    byte[] bytes = (fence == null ? command : command.withTerm(fence.term())).toBytes();
    if (fence == null) {
      return new NumberedWrite(node, name, bytes, timeoutMs.getAsLong()).send();
    }
    return this.<WriteReply>call((shard, busId) -> new WriteRequest(shard, null, bytes), RetryPolicy.ONCE, fence,
        timeoutMs.getAsLong())
        .map(WriteReply::revision);
  }

  SizeLimits limits() {
    return node.limits();
  }

  <T> Future<T> failed(BoroughException failure) {
    return node.failed(failure);
  }

  private <T> Future<T> isNull(String what) {
    return failed(ErrorCode.INVALID_ARGUMENT.failure("the " + what + " are null"));
  }

  @Override
  public EntryStream scan(ScanOptions options) {
    try {
      return new ScanStream(node.vertx(), pages(options, false));
    } catch (BoroughException e) {
      return new FailedScan(e);
    }
  }

  @Override
  public Future<List<Entry>> list(ScanOptions options) {
    if (options == null) {
      return isNull("options");
    }
    try {
      EntryStream scan = until(Deadline.after(timeoutMs.getAsLong()))
          .scan(new ScanOptions(options).setLimit(ScanList.limit(options.getLimit())));
      return ScanList.of(CallerContext.promise(node.vertx()), scan, node.limits());
    } catch (BoroughException e) { // not started, or stopped
      return node.failed(e);
    }
  }

  @Override
  public EntryIterator iterator(ScanOptions options) {
    try {
      return new ScanIterator(node.vertx(), pages(options, true));
    } catch (BoroughException e) {
      return new FailedScan(e);
    }
  }

  public ScanPages pages(ScanOptions options, boolean hold) {
    if (options == null) {
      throw Failures.received(ErrorCode.INVALID_ARGUMENT.failure("the options are null"));
    }
    return new ScanPages(node.vertx(), node.messenger(), node.router(), node.limits(), name,
        new ScanOptions(options), hold, timeoutMs);
  }

  @Override
  public Future<Long> approximateSize(KeyRange range) {
    Future<Long> refused = refused(range);
    return refused != null ? refused
        : this.<SizeReply>call((shard, busId) -> new SizeRequest(shard, name, range.startInclusive(),
            range.endExclusive()), RetryPolicy.READ).map(SizeReply::bytes);
  }

  @Override
  public Future<String> property(String property) {
    if (property == null) {
      return failed(ErrorCode.INVALID_ARGUMENT.failure("the property is null"));
    }
    return this.<PropertyReply>call((shard, busId) -> new PropertyRequest(shard, property), RetryPolicy.READ)
        .map(PropertyReply::value);
  }

  @Override
  public Future<Void> compact(KeyRange range) {
    Future<Void> refused = refused(range);
    return refused != null ? refused
        : this.<Ack>call((shard, busId) -> new CompactRequest(shard, name, range.startInclusive(),
            range.endExclusive()), RetryPolicy.LONG_READ).mapEmpty();
  }

  private <T> Future<T> refused(KeyRange range) {
    BoroughException bad = node.limits().ofRange(range);
    return bad == null ? null : node.failed(bad);
  }

  @Override
  public Future<PartitionInfo> info() {
    return this.<InfoReply>call((shard, busId) -> new InfoRequest(shard), RetryPolicy.READ).map(this::info);
  }

  private PartitionInfo info(InfoReply reply) {
    List<ReplicaInfo> replicas = reply.replicas().stream()
        .map(each -> new ReplicaInfo(each.nodeId().text(), each.role().shown(), each.appliedIndex(), each.lag()))
        .toList();
    return new PartitionInfo(name, node.shardOf(name), Objects.toString(reply.leader(), null), reply.term(), replicas);
  }

  @Override
  public <K, V> TypedPartition<K, V> as(Codec<K> keys, Codec<V> values) {
    return new TypedPartitionClient<>(this, keys, values);
  }

  private <R extends WireMessage> Future<R> call(BiFunction<ShardId, BusId, WireMessage> request, RetryPolicy kind) {
    return call(request, kind, null, timeoutMs.getAsLong());
  }

  private <R extends WireMessage> Future<R> call(BiFunction<ShardId, BusId, WireMessage> request, RetryPolicy kind,
      LeaderHint only, long deadlineMs) {
    try {
      return node.router().<R>call(name, request, kind, only, deadlineMs).map(RequestRouter.Answer::reply);
    } catch (BoroughException e) { // not started, or stopped
      return node.failed(e);
    }
  }
}
