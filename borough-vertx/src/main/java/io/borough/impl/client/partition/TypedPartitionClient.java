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
import io.borough.codec.Codec;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.client.call.PartitionCalls;
import io.borough.impl.client.feed.FeedStream;
import io.borough.impl.client.request.SizeLimits;
import io.borough.impl.encoding.JsonDepth;
import io.borough.impl.encoding.KeyPlaces;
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
      List<Buffer> places = toRead(key);
      return (places.size() == 1 ? partition.get(places.getFirst())
          : partition.getMany(places).map(PlacedWrites::first)).map(value -> decode(values, value, places.getFirst()));
    });
  }

  @Override
  public Future<TypedEntry<K, V>> getEntry(K key) {
    return guard(() -> {
      List<Buffer> places = toRead(key);
      return (places.size() == 1 ? partition.getEntry(places.getFirst())
          : partition.getEntries(places).map(PlacedWrites::first)).map(entry -> entry == null ? null : entry(entry));
    });
  }

  @Override
  public Future<List<V>> getMany(List<K> asked) {
    return guard(() -> {
      List<List<Buffer>> places = asked.stream().map(this::toRead).toList();
      List<Buffer> all = places.stream().flatMap(List::stream).toList();
      if (all.size() > places.size() && (SizeLimits.ofReadKeys(all.size()) != null
          || calls.limits().ofBatch(all.stream().mapToLong(key -> key.length() + Integer.BYTES).sum()) != null)) {
        throw PlacedWrites.tooManyPlaces(places.size(), all.size(), "more than a read may have, by number or by bytes");
      }
      return partition.getMany(all).map(found -> {
        List<V> decoded = new ArrayList<>(places.size());
        int at = 0;
        for (List<Buffer> each : places) {
          decoded.add(decode(values, PlacedWrites.first(found.subList(at, at + each.size())), each.getFirst()));
          at += each.size();
        }
        return decoded;
      });
    });
  }

  @Override
  public Future<Long> put(K key, V value) {
    return guard(() -> {
      List<Buffer> places = toWrite(key);
      return places.size() == 1 ? partition.put(places.getFirst(), encoded(value))
          : writes().put(places, encoded(value)).write();
    });
  }

  @Override
  public Future<Long> put(K key, V value, Duration ttl) {
    return guard(() -> writes().put(toWrite(key), encoded(value), ttl).write());
  }

  @Override
  public Future<Long> putAll(Collection<? extends V> all, Function<? super V, ? extends K> keyOf) {
    return guard(() -> {
      if (all == null || keyOf == null) {
        throw ErrorCode.INVALID_ARGUMENT.failure(all == null ? "the values are null" : "the function of keys is null");
      }
      PlacedWrites batch = writes();
      all.forEach(value -> batch.putCopy(toWrite(key(keyOf, value)), encoded(value)));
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
      PlacedWrites batch = writes();
      entries.forEach((key, value) -> batch.putCopy(toWrite(key), encoded(value)));
      return batch.write();
    });
  }

  @Override
  public Future<Long> delete(K key) {
    return guard(() -> writes().delete(toRead(key)).write());
  }

  @Override
  public Future<Long> compareAndPut(K key, V value, long expectedRevision) {
    return guard(() -> writes().put(toWrite(key), encoded(value)).writeIf(expectedRevision));
  }

  @Override
  public Future<Long> compareAndPut(K key, V value, long expectedRevision, Duration ttl) {
    return guard(() -> writes().put(toWrite(key), encoded(value), ttl).writeIf(expectedRevision));
  }

  @Override
  public Future<Long> compareAndDelete(K key, long expectedRevision) {
    return guard(() -> writes().delete(toRead(key)).writeIf(expectedRevision));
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

  private List<Buffer> toRead(K key) {
    return calls.limits().possible(KeyPlaces.toRead(keys, key));
  }

  private List<Buffer> toWrite(K key) {
    return calls.limits().possible(KeyPlaces.toWrite(keys, key));
  }

  private Buffer encoded(V value) {
    Buffer bytes = values.encode(value);
    if (JsonDepth.isExceeded(values, bytes)) {
      throw JsonDepth.refusal("the JSON of a value");
    }
    return bytes;
  }

  private PlacedWrites writes() {
    return new PlacedWrites(calls);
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
