package io.borough.impl.client.partition;

import io.borough.BlobStream;
import io.borough.ChangeOptions;
import io.borough.ChangeStream;
import io.borough.Cron;
import io.borough.DeadLetter;
import io.borough.Entry;
import io.borough.EntryIterator;
import io.borough.EntryStream;
import io.borough.KeyRange;
import io.borough.Listing;
import io.borough.OutboxMessage;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.ScanOptions;
import io.borough.StateDeclaration;
import io.borough.TaskInfo;
import io.borough.Timer;
import io.borough.Transaction;
import io.borough.TypedChangeStream;
import io.borough.TypedPartition;
import io.borough.WriteBatch;
import io.borough.codec.Codec;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Deadline;
import io.borough.impl.client.blob.BlobClient;
import io.borough.impl.client.blob.PartSender;
import io.borough.impl.client.blob.UploadAnchor;
import io.borough.impl.client.call.PartitionCalls;
import io.borough.impl.client.export.ExportLine;
import io.borough.impl.client.export.PartitionExport;
import io.borough.impl.client.export.PartitionImport;
import io.borough.impl.client.feed.DeclaredFeed;
import io.borough.impl.client.feed.FeedStream;
import io.borough.impl.client.outbox.OutboxClient;
import io.borough.impl.client.request.SizeLimits;
import io.borough.impl.client.scan.FailedScan;
import io.borough.impl.client.scan.ScanIterator;
import io.borough.impl.client.scan.ScanList;
import io.borough.impl.client.task.TaskClient;
import io.borough.impl.client.write.BatchClient;
import io.borough.impl.client.write.TransactionRun;
import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.info.BlobInfo;
import io.borough.info.ExportInfo;
import io.borough.info.PartitionInfo;
import io.borough.options.Consistency;
import io.borough.options.ReadOptions;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import io.vertx.core.streams.WriteStream;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Implements a partition: passes each call to the class that checks its arguments and sends it. Thread: any. */
public final class PartitionClient implements Partition {
  private final PartitionCalls calls;
  private final boolean inPages;

  public PartitionClient(PartitionCalls calls) {
    this(calls, false);
  }

  private PartitionClient(PartitionCalls calls, boolean inPages) {
    this.calls = calls;
    this.inPages = inPages;
  }

  /** Returns the partition for a caller whose listings are pages that say so, and end at their bound in bytes. */
  public PartitionClient inPages() {
    return new PartitionClient(calls, true);
  }

  @Override
  public String name() {
    return calls.name();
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
    return calls.getEntry(key);
  }

  @Override
  public Future<Entry> getEntry(Buffer key, ReadOptions options) {
    return options == null ? isNull("options")
        : calls.getEntry(key, options.getConsistency() == Consistency.LOCAL, options.getTimeoutMs());
  }

  @Override
  public Future<List<Buffer>> getMany(List<Buffer> keys) {
    return getEntries(keys).map(entries -> entries.stream().map(PartitionClient::value).collect(Collectors.toList()));
  }

  @Override
  public Future<List<Entry>> getEntries(List<Buffer> keys) {
    return keys == null ? isNull("keys") : calls.getEntries(keys);
  }

  @Override
  public Future<Long> put(Buffer key, Buffer value) {
    BoroughException bad = calls.limits().ofKey(key);
    bad = bad != null ? bad : calls.limits().ofValue(value);
    return bad != null ? calls.failed(bad) : calls.write(Command.of(calls.name(), new Mutation.Put(key, value)));
  }

  @Override
  public Future<Long> put(Buffer key, Buffer value, Duration ttl) {
    return new BatchClient(calls).put(key, value, ttl).write();
  }

  @Override
  public Future<Long> delete(Buffer key) {
    return new BatchClient(calls).delete(key).write();
  }

  @Override
  public Future<Long> compareAndPut(Buffer key, Buffer value, long expectedRevision) {
    return new BatchClient(calls).expect(key, expectedRevision).put(key, value).write();
  }

  @Override
  public Future<Long> compareAndPut(Buffer key, Buffer value, long expectedRevision, Duration ttl) {
    return new BatchClient(calls).expect(key, expectedRevision).put(key, value, ttl).write();
  }

  @Override
  public Future<Long> compareAndDelete(Buffer key, long expectedRevision) {
    return new BatchClient(calls).expect(key, expectedRevision).delete(key).write();
  }

  @Override
  public WriteBatch batch() {
    return BatchClient.copying(calls);
  }

  @Override
  public Future<Long> putBlob(Buffer key, ReadStream<Buffer> stream) {
    return upload(key, stream, null, blob -> blob.put(stream, null));
  }

  @Override
  public Future<Long> putBlob(Buffer key, ReadStream<Buffer> stream, Duration ttl) {
    return upload(key, stream, SizeLimits.ofTtl(ttl), blob -> blob.put(stream, ttl));
  }

  @Override
  public Future<BlobStream> getBlob(Buffer key) {
    return getBlob(key, 0, Long.MAX_VALUE);
  }

  @Override
  public Future<BlobStream> getBlob(Buffer key, long offset, long length) {
    return offset >= 0 && length >= 0 ? blob(key, blob -> blob.get(calls, offset, length)) : calls.failed(
        ErrorCode.INVALID_ARGUMENT.failure("the offset " + offset + " or the length " + length + " is negative"));
  }

  @Override
  public Future<BlobInfo> blobInfo(Buffer key) {
    return blob(key, BlobClient::info);
  }

  /** Returns the id of the cluster; null while the node knows no ring. */
  public String clusterId() {
    return calls.clusterWithCauses();
  }

  /**
   * Stores a blob if the key's revision, or 0, is accepted at the upload's end; else {@code REVISION_MISMATCH}.
   *
   * @param ttl null for none
   * @return the blob's revision
   */
  public Future<Long> putBlobIf(Buffer key, ReadStream<Buffer> stream, Duration ttl, LongPredicate accepted) {
    return upload(key, stream, ttl == null ? null : SizeLimits.ofTtl(ttl),
        blob -> blob.onlyIf(accepted).put(stream, ttl).map(length -> blob.revision()));
  }

  private Future<Long> upload(Buffer key, ReadStream<Buffer> stream, BoroughException badTtl,
      Function<BlobClient, Future<Long>> put) {
    if (stream == null) {
      return isNull("contents of the blob");
    }
    Future<Long> stored = badTtl != null ? calls.failed(badTtl)
        : new PartitionClient(calls.reading(stream)).ofUpload().blob(key, put);
    if (stored.failed()) {
      BlobClient.giveBack(stream, stored.cause());
    }
    return stored;
  }

  /** Returns the partition for one upload: see {@link PartitionCalls#ofUpload}. */
  public PartitionClient ofUpload() {
    return new PartitionClient(calls.ofUpload());
  }

  /** Deletes a blob if the key's revision, or 0, is accepted; else {@code REVISION_MISMATCH}. */
  public Future<Boolean> deleteBlobIf(Buffer key, LongPredicate accepted) {
    return blob(key, blob -> blob.onlyIf(accepted).delete());
  }

  @Override
  public Future<Boolean> deleteBlob(Buffer key) {
    return blob(key, BlobClient::delete);
  }

  private <T> Future<T> blob(Buffer key, Function<BlobClient, Future<T>> use) {
    BoroughException bad = BlobClient.refusal(calls.limits(), key);
    try {
      return bad != null ? calls.failed(bad)
          : use.apply(new BlobClient(this, this::parts, CallerContext.of(calls.vertx()), calls.limits(), key,
          calls.clock(), calls.environment()));
    } catch (BoroughException e) { // not started, or stopped
      return calls.failed(e);
    }
  }

  /** Returns the sender of the parts of this {@linkplain #ofUpload upload}, whose keys begin with a prefix. */
  public PartSender parts(Buffer prefix) {
    Context context = CallerContext.of(calls.vertx());
    return new PartSender(calls, new UploadAnchor(calls, context, prefix, calls.timeoutMs()),
        calls.blobMemory().parts(), context);
  }

  @Override
  public <T> Future<T> transact(Function<Transaction, Future<T>> work) {
    if (work == null) {
      return isNull("contents of the transaction");
    }
    try {
      Deadline deadline = calls.deadlineAfter(calls.timeoutMs());
      return new TransactionRun<>(calls.until(deadline), CallerContext.of(calls.vertx()), deadline, work).start();
    } catch (BoroughException e) { // not started, or stopped
      return calls.failed(e);
    }
  }

  @Override
  public Future<Long> clear(KeyRange range) {
    return new BatchClient(calls).clear(range).write();
  }

  @Override
  public Future<Long> drop() {
    return new BatchClient(calls).drop().write();
  }

  @Override
  public Future<Long> setTimer(String id, Instant due, Payload payload) {
    return new TimerClient(calls).set(id, due, payload);
  }

  @Override
  public Future<Long> setPeriodic(String id, Duration every, Payload payload) {
    return new TimerClient(calls).setPeriodic(id, every, payload);
  }

  @Override
  public Future<Long> setCron(String id, Cron cron, Payload payload) {
    return new TimerClient(calls).setCron(id, cron, payload);
  }

  @Override
  public Future<List<TaskInfo>> tasks(String after, int limit) {
    return upToLimit(new TaskClient(calls)::list, TaskInfo::key, after, limit);
  }

  @Override
  public Future<Long> cancelTask(String key) {
    return new TaskClient(calls).cancel(key);
  }

  @Override
  public Future<Long> cancelTimer(String id) {
    return new TimerClient(calls).cancel(id);
  }

  @Override
  public Future<List<Timer>> timers(String after, int limit) {
    return upToLimit(new TimerClient(calls)::list, Timer::id, after, limit);
  }

  @Override
  public Future<List<OutboxMessage>> outbox(String after, int limit) {
    return upToLimit(new OutboxClient(calls)::messages, OutboxMessage::cursor, after, limit);
  }

  @Override
  public Future<List<DeadLetter>> deadLetters(long after, int limit) {
    return upToLimit(new OutboxClient(calls)::deadLetters, DeadLetter::number, after, limit);
  }

  /** Joins the pages of a listing, each of which also ends at a bound in bytes. */
  private <P, T> Future<List<T>> upToLimit(BiFunction<P, Integer, Future<List<T>>> pages, Function<T, P> placeOf,
      P after, int limit) {
    return pages.apply(after, limit).compose(page -> {
      if (inPages || page.size() == limit || page.isEmpty() || !Listing.isCut(page)) {
        return Future.succeededFuture(page);
      }
      return upToLimit(pages, placeOf, placeOf.apply(page.getLast()), limit - page.size())
          .map(rest -> new Listing<>(Stream.concat(page.stream(), rest.stream()).toList(), Listing.isCut(rest)));
    });
  }

  @Override
  public Future<Long> retryDeadLetter(long number) {
    return new OutboxClient(calls).endDeadLetter(number, true);
  }

  @Override
  public Future<Long> dropDeadLetter(long number) {
    return new OutboxClient(calls).endDeadLetter(number, false);
  }

  private <T> Future<T> isNull(String what) {
    return calls.failed(ErrorCode.INVALID_ARGUMENT.failure("the " + what + " are null"));
  }

  @Override
  public EntryStream scan(ScanOptions options) {
    return calls.scan(options);
  }

  @Override
  public Future<List<Entry>> list(ScanOptions options) {
    if (options == null) {
      return isNull("options");
    }
    try {
      return ScanList.of(CallerContext.promise(calls.vertx()),
          calls.until(calls.deadlineAfter(calls.timeoutMs()))::scan, options, calls.limits());
    } catch (BoroughException e) { // not started, or stopped
      return calls.failed(e);
    }
  }

  @Override
  public EntryIterator iterator(ScanOptions options) {
    try {
      return new ScanIterator(calls.vertx(), calls.pages(options, true));
    } catch (BoroughException e) {
      return new FailedScan(e);
    }
  }

  @Override
  public ChangeStream changes(ChangeOptions options) {
    return FeedStream.of(calls.feed(options));
  }

  @Override
  public <K, V> TypedChangeStream<K, V> changes(StateDeclaration<K, V> state, ChangeOptions options) {
    return DeclaredFeed.open(state, calls.feed(options));
  }

  @Override
  public Future<ExportInfo> exportTo(WriteStream<Buffer> out) {
    try {
      return out == null ? calls.failed(ErrorCode.INVALID_ARGUMENT.failure("the stream is null"))
          : new PartitionExport(calls, CallerContext.of(calls.vertx()), out, ExportLine.VERSION).start();
    } catch (BoroughException e) { // not started, or stopped
      return calls.failed(e);
    }
  }

  @Override
  public Future<ExportInfo> importFrom(ReadStream<Buffer> in) {
    return importFrom(in, false);
  }

  @Override
  public Future<ExportInfo> importOverErasure(ReadStream<Buffer> in) {
    return importFrom(in, true);
  }

  private Future<ExportInfo> importFrom(ReadStream<Buffer> in, boolean overErasure) {
    try {
      return in == null ? calls.failed(ErrorCode.INVALID_ARGUMENT.failure("the stream is null"))
          : new PartitionImport(calls.reading(in), CallerContext.of(calls.vertx()), in).start(overErasure);
    } catch (BoroughException e) { // not started, or stopped
      return calls.failed(e);
    }
  }

  @Override
  public Future<Long> approximateSize(KeyRange range) {
    return new AdminClient(calls).approximateSize(range);
  }

  /** Returns a property of the RocksDB store of the partition's shard, read on its leader; null for an unknown one. */
  public Future<String> property(String property) {
    return new AdminClient(calls).property(property);
  }

  /** Rewrites a range on the leader's disk, so that removed and replaced entries free their space. */
  public Future<Void> compact(KeyRange range) {
    return new AdminClient(calls).compact(range);
  }

  @Override
  public Future<PartitionInfo> info() {
    return new AdminClient(calls).info();
  }

  @Override
  public <K, V> TypedPartition<K, V> as(Codec<K> keys, Codec<V> values) {
    return new TypedPartitionClient<>(this, calls, keys, values);
  }
}
