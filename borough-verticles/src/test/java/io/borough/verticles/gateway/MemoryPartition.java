package io.borough.verticles.gateway;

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
import io.borough.error.ErrorCode;
import io.borough.info.BlobInfo;
import io.borough.info.ExportInfo;
import io.borough.info.PartitionInfo;
import io.borough.info.ReplicaInfo;
import io.borough.info.ReplicaRole;
import io.borough.options.ReadOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import io.vertx.core.streams.WriteStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** A partition of a {@link MemoryNode}. */
final class MemoryPartition implements Partition {
  private final MemoryNode node;
  private final String name;

  MemoryPartition(MemoryNode node, String name) {
    this.node = node;
    this.name = name;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public Future<Buffer> get(Buffer key) {
    return getEntry(key).map(entry -> entry == null ? null : entry.value());
  }

  @Override
  public Future<Buffer> get(Buffer key, ReadOptions options) {
    return getEntry(key, options).map(entry -> entry == null ? null : entry.value());
  }

  @Override
  public Future<Entry> getEntry(Buffer key) {
    return node.gate().compose(open -> Future.succeededFuture(node.entries(name).get(key.getBytes())));
  }

  @Override
  public Future<Entry> getEntry(Buffer key, ReadOptions options) {
    node.lastConsistency = options.getConsistency();
    if (key.length() > 1_024) {
      return Future.failedFuture(ErrorCode.KEY_TOO_LARGE.failure("a key of " + key.length() + " bytes"));
    }
    return getEntry(key);
  }

  @Override
  public Future<List<Buffer>> getMany(List<Buffer> keys) {
    return node.entries(name, keys).map(entries -> entries.stream().map(Entry::value).collect(Collectors.toList()));
  }

  @Override
  public Future<List<Entry>> getEntries(List<Buffer> keys) {
    return node.entries(name, keys);
  }

  @Override
  public Future<List<Entry>> list(ScanOptions options) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Future<Long> put(Buffer key, Buffer value) {
    return write(() -> put(key, value, node.next()));
  }

  @Override
  public Future<Long> put(Buffer key, Buffer value, Duration ttl) {
    return write(() -> put(key, value, node.next(), ttl));
  }

  private long put(Buffer key, Buffer value, long revision) {
    return put(key, value, revision, null);
  }

  /** Nothing expires here, and the clock stands at 0. */
  private long put(Buffer key, Buffer value, long revision, Duration ttl) {
    node.entries(name).put(key.getBytes(), new Entry(
        key.copy(), value.copy(), revision, ttl == null ? null : Instant.EPOCH.plus(ttl)));
    return revision;
  }

  @Override
  public Future<Long> delete(Buffer key) {
    return write(() -> {
      node.entries(name).remove(key.getBytes());
      return node.next();
    });
  }

  @Override
  public Future<Long> compareAndPut(Buffer key, Buffer value, long expectedRevision) {
    return write(() -> {
      check(key, expectedRevision);
      return put(key, value, node.next());
    });
  }

  @Override
  public Future<Long> compareAndPut(Buffer key, Buffer value, long expectedRevision, Duration ttl) {
    return write(() -> {
      check(key, expectedRevision);
      return put(key, value, node.next(), ttl);
    });
  }

  @Override
  public Future<Long> compareAndDelete(Buffer key, long expectedRevision) {
    return write(() -> {
      check(key, expectedRevision);
      node.entries(name).remove(key.getBytes());
      return node.next();
    });
  }

  private void check(Buffer key, long expected) {
    Entry entry = node.entries(name).get(key.getBytes());
    long current = entry == null ? 0 : entry.revision();
    if (expected == -1 ? current == 0 : current != expected) {
      throw ErrorCode.mismatch(current, "expected " + expected + " and found " + current);
    }
  }

  private Future<Long> write(Supplier<Long> write) {
    return node.gate().compose(open -> {
      node.writes++;
      return Future.succeededFuture(write.get());
    });
  }

  @Override
  public WriteBatch batch() {
    List<Runnable> changes = new ArrayList<>();
    long revision = node.next();
    return new WriteBatch() {
      @Override
      public WriteBatch put(Buffer key, Buffer value) {
        changes.add(() -> MemoryPartition.this.put(key, value, revision));
        return this;
      }

      @Override
      public WriteBatch put(Buffer key, Buffer value, Duration ttl) {
        changes.add(() -> MemoryPartition.this.put(key, value, revision, ttl));
        return this;
      }

      @Override
      public WriteBatch delete(Buffer key) {
        changes.add(() -> node.entries(name).remove(key.getBytes()));
        return this;
      }

      @Override
      public WriteBatch clear(KeyRange range) {
        changes.add(() -> node.entries(name).values().removeIf(entry -> range.contains(entry.key())));
        return this;
      }

      @Override
      public WriteBatch expect(Buffer key, long expected) {
        changes.add(0, () -> check(key, expected));
        return this;
      }

      @Override
      public Future<Long> write() {
        return MemoryPartition.this.write(() -> {
          changes.forEach(Runnable::run);
          return revision;
        });
      }
    };
  }

  @Override
  public Future<Long> putBlob(Buffer key, ReadStream<Buffer> stream) {
    Promise<Long> stored = Promise.promise();
    Buffer bytes = Buffer.buffer();
    stream.exceptionHandler(stored::tryFail).handler(bytes::appendBuffer).endHandler(end -> {
      node.blobs.put(key.toString(), bytes.toString());
      stored.tryComplete((long) bytes.length());
    });
    stream.resume();
    return stored.future().eventually(() -> node.gate);
  }

  @Override
  public Future<BlobStream> getBlob(Buffer key) {
    return Future.failedFuture(ErrorCode.UNSUPPORTED.failure("these partitions have no blobs"));
  }

  @Override
  public Future<Boolean> deleteBlob(Buffer key) {
    return Future.failedFuture(ErrorCode.UNSUPPORTED.failure("these partitions have no blobs"));
  }

  @Override
  public <T> Future<T> transact(Function<Transaction, Future<T>> work) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Future<Long> clear(KeyRange range) {
    return batch().clear(range).write();
  }

  @Override
  public Future<Long> drop() {
    node.timers.clear();
    return clear(KeyRange.all());
  }

  @Override
  public Future<Long> setTimer(String id, Instant due, Payload payload) {
    node.timers.put(id, new Timer(id, due, null, payload, 0, null, due));
    return Future.succeededFuture(1L);
  }

  @Override
  public Future<Long> setPeriodic(String id, Duration every, Payload payload) {
    Instant due = Instant.EPOCH.plus(every);
    node.timers.put(id, new Timer(id, due, every, payload, 12, "no luck", due.plusSeconds(600)));
    return Future.succeededFuture(1L);
  }

  @Override
  public Future<Long> setCron(String id, Cron cron, Payload payload) {
    Instant due = cron.next(Instant.EPOCH);
    node.timers.put(id, new Timer(id, due, null, payload, 0, null, due, cron));
    return Future.succeededFuture(1L);
  }

  @Override
  public Future<Long> cancelTimer(String id) {
    node.timers.remove(id);
    return Future.succeededFuture(1L);
  }

  @Override
  public Future<List<TaskInfo>> tasks(String after, int limit) {
    return Future.succeededFuture(new Listing<>(List.of(), false)); // no turn runs here that could start one
  }

  @Override
  public Future<Long> cancelTask(String key) {
    return Future.succeededFuture(1L);
  }

  @Override
  public Future<List<Timer>> timers(String after, int limit) {
    List<Timer> all = List.copyOf(node.timers.tailMap(after == null ? "" : after, false).values());
    return Future.succeededFuture(new Listing<>(all.stream().limit(limit).toList(), all.size() > limit));
  }

  @Override
  public EntryStream scan(ScanOptions options) {
    List<Entry> found = node.entries(name).values().stream().filter(entry -> options.getRange().contains(entry.key()))
        .collect(Collectors.toCollection(ArrayList::new));
    if (options.isReverse()) {
      Collections.reverse(found);
    }
    long limit = options.getLimit() < 0 ? found.size() : Math.min(found.size(), options.getLimit());
    MemoryScan scan = new MemoryScan(found.subList(0, (int) limit), node.scanFailure, node.scanFailsAfter);
    node.lastScan = scan;
    return scan;
  }

  @Override
  public EntryIterator iterator(ScanOptions options) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Future<Long> approximateSize(KeyRange range) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Future<PartitionInfo> info() {
    return node.gate().map(open -> new PartitionInfo(name, 1, "node-1", 3,
        List.of(new ReplicaInfo("node-1", ReplicaRole.LEADER, 17, 0),
            new ReplicaInfo("node-2", ReplicaRole.FOLLOWER, 15, 2))));
  }

  @Override
  public <K, V> TypedPartition<K, V> as(Codec<K> keys, Codec<V> values) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Future<Long> putBlob(Buffer key, ReadStream<Buffer> stream, Duration ttl) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Future<BlobStream> getBlob(Buffer key, long offset, long length) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Future<BlobInfo> blobInfo(Buffer key) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Future<List<OutboxMessage>> outbox(String after, int limit) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Future<List<DeadLetter>> deadLetters(long after, int limit) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Future<Long> retryDeadLetter(long number) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Future<Long> dropDeadLetter(long number) {
    throw new UnsupportedOperationException();
  }

  @Override
  public ChangeStream changes(ChangeOptions options) {
    throw new UnsupportedOperationException();
  }

  @Override
  public <K, V> TypedChangeStream<K, V> changes(StateDeclaration<K, V> state, ChangeOptions options) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Future<ExportInfo> exportTo(WriteStream<Buffer> out) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Future<ExportInfo> importFrom(ReadStream<Buffer> in) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Future<ExportInfo> importOverErasure(ReadStream<Buffer> in) {
    throw new UnsupportedOperationException();
  }
}
