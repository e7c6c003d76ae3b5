package io.borough.impl.client.partition;

import io.borough.ChangeOptions;
import io.borough.Entry;
import io.borough.EntryStream;
import io.borough.Listing;
import io.borough.Partition;
import io.borough.ScanOptions;
import io.borough.TypedChange;
import io.borough.TypedChangeStream;
import io.borough.TypedEntry;
import io.borough.TypedEntryStream;
import io.borough.TypedPartition;
import io.borough.WriteBatch;
import io.borough.codec.Codec;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.client.call.PartitionCalls;
import io.borough.impl.client.feed.FeedStream;
import io.borough.impl.encoding.StateCodecs;
import io.borough.impl.error.Failures;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;

/** Implements a typed partition: encodes keys and values for a partition and decodes its results. */
final class TypedPartitionClient<K, V> implements TypedPartition<K, V> {
  private final Partition partition;
  private final PartitionCalls calls;
  private final Codec<K> keys;
  private final Codec<V> values;

  TypedPartitionClient(Partition partition, PartitionCalls calls, Codec<K> keys, Codec<V> values) {
    this.partition = partition;
    this.calls = calls;
    this.keys = Objects.requireNonNull(keys, "keys");
    this.values = Objects.requireNonNull(values, "values");
  }

  @Override
  public Partition partition() {
    return partition;
  }

  @Override
  public Codec<K> keys() {
    return keys;
  }

  @Override
  public Codec<V> values() {
    return values;
  }

  @Override
  public Future<V> get(K key) {
    return guard(() -> {
      Buffer stored = keys.encode(key);
      return partition.get(stored).map(value -> decode(values, value, stored));
    });
  }

  @Override
  public Future<TypedEntry<K, V>> getEntry(K key) {
    return guard(() -> partition.getEntry(keys.encode(key)).map(entry -> entry == null ? null : entry(entry)));
  }

  @Override
  public Future<List<V>> getMany(List<K> asked) {
    return guard(() -> {
      List<Buffer> stored = asked.stream().map(keys::encode).toList();
      return partition.getMany(stored).map(found -> {
        List<V> decoded = new ArrayList<>(found.size());
        found.forEach(each -> decoded.add(decode(values, each, stored.get(decoded.size()))));
        return decoded;
      });
    });
  }

  @Override
  public Future<Long> put(K key, V value) {
    return guard(() -> partition.put(keys.encode(key), values.encode(value)));
  }

  @Override
  public Future<Long> put(K key, V value, Duration ttl) {
    return guard(() -> partition.put(keys.encode(key), values.encode(value), ttl));
  }

  @Override
  public Future<Long> putAll(Collection<? extends V> all, Function<? super V, ? extends K> keyOf) {
    return guard(() -> {
      if (all == null || keyOf == null) {
        throw ErrorCode.INVALID_ARGUMENT.failure(all == null ? "the values are null" : "the function of keys is null");
      }
      WriteBatch batch = partition.batch();
      all.forEach(value -> batch.put(keys.encode(key(keyOf, value)), values.encode(value)));
      return batch.write();
    });
  }

  private K key(Function<? super V, ? extends K> keyOf, V value) {
    try {
      return keyOf.apply(value);
    } catch (RuntimeException e) {
      throw ErrorCode.INVALID_ARGUMENT.failure(
          value == null ? "a value is null" : "the function of keys has failed: " + Failures.messageOf(e), e);
    }
  }

  @Override
  public Future<Long> putAll(Map<? extends K, ? extends V> entries) {
    return guard(() -> {
      if (entries == null) {
        throw ErrorCode.INVALID_ARGUMENT.failure("the entries are null");
      }
      WriteBatch batch = partition.batch();
      entries.forEach((key, value) -> batch.put(keys.encode(key), values.encode(value)));
      return batch.write();
    });
  }

  @Override
  public Future<Long> delete(K key) {
    return guard(() -> partition.delete(keys.encode(key)));
  }

  @Override
  public Future<Long> compareAndPut(K key, V value, long expectedRevision) {
    return guard(() -> partition.compareAndPut(keys.encode(key), values.encode(value), expectedRevision));
  }

  @Override
  public Future<Long> compareAndPut(K key, V value, long expectedRevision, Duration ttl) {
    return guard(() -> partition.compareAndPut(keys.encode(key), values.encode(value), expectedRevision, ttl));
  }

  @Override
  public Future<Long> compareAndDelete(K key, long expectedRevision) {
    return guard(() -> partition.compareAndDelete(keys.encode(key), expectedRevision));
  }

  @Override
  public Future<Listing<TypedEntry<K, V>>> list(ScanOptions options) {
    return partition.list(options).map(entries -> Listing.map(entries, this::entry));
  }

  @Override
  public TypedEntryStream<K, V> scan(ScanOptions options) {
    return new TypedScanStream<>(partition.scan(options), this::entry);
  }

  @Override
  public TypedChangeStream<K, V> changes(ChangeOptions options) {
    return FeedStream.typed(calls.feed(options),
        change -> new TypedChange<>(decode(keys, change.key(), change.key()),
            decode(values, change.value(), change.key()), change));
  }

  private TypedEntry<K, V> entry(Entry entry) {
    return new TypedEntry<>(decode(keys, entry.key(), entry.key()), decode(values, entry.value(), entry.key()),
        entry.revision(), entry.expiresAt());
  }

  /** Decodes the key or the value of the entry that has a key. */
  private <T> T decode(Codec<T> codec, Buffer bytes, Buffer key) {
    try {
      return bytes == null ? null : codec.decode(bytes);
    } catch (BoroughException e) {
      throw refused(e);
    } catch (RuntimeException e) { // also anything that a user's codec throws
      throw refused(ErrorCode.INVALID_ARGUMENT.failure("the codec refused the entry of " + partition.name() + " with "
          + StateCodecs.describeKey(keys, key) + ": " + Failures.messageOf(e), e));
    }
  }

  private static <T> Future<T> guard(Supplier<Future<T>> call) {
    try {
      return call.get();
    } catch (RuntimeException e) { // a codec refused what it was to encode
      return Future.failedFuture(refused(e));
    }
  }

  private static BoroughException refused(RuntimeException cause) {
    return Failures.received(cause instanceof BoroughException known ? known
        : ErrorCode.INVALID_ARGUMENT.failure("the codec refused: " + Failures.messageOf(cause), cause));
  }

  /** Decodes the entries of a scan. An entry that cannot be decoded ends the scan. Thread: that of the scan. */
  private static final class TypedScanStream<K, V> implements TypedEntryStream<K, V> {
    private final EntryStream entries;
    private final Function<Entry, TypedEntry<K, V>> decode;

    TypedScanStream(EntryStream entries, Function<Entry, TypedEntry<K, V>> decode) {
      this.entries = entries;
      this.decode = decode;
    }

    @Override
    public TypedEntryStream<K, V> exceptionHandler(Handler<Throwable> handler) {
      entries.exceptionHandler(handler);
      return this;
    }

    @Override
    public TypedEntryStream<K, V> handler(Handler<TypedEntry<K, V>> handler) {
      entries.handler(handler == null ? null : entry -> handler.handle(decode.apply(entry)));
      return this;
    }

    @Override
    public TypedEntryStream<K, V> pause() {
      entries.pause();
      return this;
    }

    @Override
    public TypedEntryStream<K, V> resume() {
      entries.resume();
      return this;
    }

    @Override
    public TypedEntryStream<K, V> fetch(long amount) {
      entries.fetch(amount);
      return this;
    }

    @Override
    public TypedEntryStream<K, V> endHandler(Handler<Void> handler) {
      entries.endHandler(handler);
      return this;
    }

    @Override
    public Future<Void> close() {
      return entries.close();
    }
  }
}
