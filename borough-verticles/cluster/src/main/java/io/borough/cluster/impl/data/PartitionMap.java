package io.borough.cluster.impl.data;

import io.borough.Entry;
import io.borough.KeyRange;
import io.borough.Partition;
import io.borough.ScanOptions;
import io.borough.Transaction;
import io.borough.cluster.impl.value.EntryFormat;
import io.borough.cluster.impl.value.EntryFormat.Encoded;
import io.borough.cluster.impl.value.EntryFormat.Key;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.shareddata.AsyncMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collector;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A map that is one partition. What depends on a key's value is a transaction, and a listing is one scan. */
final class PartitionMap<K, V> implements AsyncMap<K, V> {
  /** A map's keys begin with the number of their format. A migration may have left others, such as a version. */
  private static final KeyRange ENTRIES = KeyRange.all().lt(Buffer.buffer(" "));

  private final SharedValues shared;
  private final Partition partition;
  private final EntryFormat format;

  PartitionMap(SharedValues shared, Partition partition, EntryFormat format) {
    this.shared = shared;
    this.partition = partition;
    this.format = format;
  }

  @Override
  public Future<V> get(K key) {
    return shared.call(partition, () -> {
      KeyLookup lookup = lookUp(key);
      return (lookup.isDirect() ? partition.get(lookup.key().stored())
          : partition.transact(transaction -> lookup.find(transaction).map(KeyLookup.Found::value))).map(this::valueOf);
    });
  }

  @Override
  public Future<Void> put(K key, V value) {
    return shared.call(partition, () -> store(key, value, null));
  }

  @Override
  public Future<Void> put(K key, V value, long ttlMs) {
    return shared.call(partition, () -> store(key, value, ttl(ttlMs)));
  }

  @Override
  public Future<V> putIfAbsent(K key, V value) {
    return shared.call(partition, () -> exchange(key, false, format.value(value), null));
  }

  @Override
  public Future<V> putIfAbsent(K key, V value, long ttlMs) {
    return shared.call(partition, () -> exchange(key, false, format.value(value), ttl(ttlMs)));
  }

  @Override
  public Future<V> remove(K key) {
    return shared.call(partition, () -> exchange(key, true, null, null));
  }

  @Override
  public Future<Boolean> removeIfPresent(K key, V value) {
    return shared.call(partition, () -> compareAndSet(key, value, null, null));
  }

  @Override
  public Future<V> replace(K key, V value) {
    return shared.call(partition, () -> exchange(key, true, format.value(value), null));
  }

  @Override
  public Future<V> replace(K key, V value, long ttlMs) {
    return shared.call(partition, () -> exchange(key, true, format.value(value), ttl(ttlMs)));
  }

  @Override
  public Future<Boolean> replaceIfPresent(K key, V oldValue, V newValue) {
    return shared.call(partition, () -> compareAndSet(key, oldValue, format.value(newValue), null));
  }

  @Override
  public Future<Boolean> replaceIfPresent(K key, V oldValue, V newValue, long ttlMs) {
    return shared.call(partition, () -> compareAndSet(key, oldValue, format.value(newValue), ttl(ttlMs)));
  }

  @Override
  public Future<Void> clear() {
    return shared.call(partition, () -> partition.clear(KeyRange.all()).mapEmpty());
  }

  @Override
  public Future<Integer> size() {
    return scan(new ScanOptions().setValues(false).setPageSize(ScanOptions.MAX_PAGE_SIZE), Collectors.counting())
        .map(count -> (int) Math.min(count, Integer.MAX_VALUE));
  }

  @Override
  public Future<Set<K>> keys() {
    return scan(new ScanOptions(), Collectors.mapping(this::keyOf, Collectors.toCollection(HashSet::new)));
  }

  @Override
  public Future<List<V>> values() {
    return scan(new ScanOptions(),
        Collectors.mapping(entry -> valueOf(entry.value()), Collectors.toCollection(ArrayList::new)));
  }

  @Override
  public Future<Map<K, V>> entries() {
    return scan(new ScanOptions(),
        Collectors.toMap(this::keyOf, entry -> valueOf(entry.value()), (first, second) -> second, HashMap::new));
  }

  private KeyLookup lookUp(K key) {
    Key encoded = format.key(key);
    shared.checkClassOf(encoded);
    return new KeyLookup(encoded);
  }

  private Future<Void> store(K key, V value, Duration ttl) {
    KeyLookup lookup = lookUp(key);
    Encoded encoded = format.value(value);
    if (!lookup.isDirect()) {
      return writeIf(lookup, encoded, ttl, any -> true).mapEmpty();
    }
    Key at = lookup.key();
    Buffer stored = at.with(encoded);
    return namingClass(ttl == null ? partition.put(at.stored(), stored) : partition.put(at.stored(), stored, ttl),
        encoded).mapEmpty();
  }

  /** Writes if the key is present, or if it is absent, and returns its value before. */
  private Future<V> exchange(K key, boolean ifPresent, Encoded next, Duration ttl) {
    List<V> before = new ArrayList<>();
    return writeIf(lookUp(key), next, ttl, stored -> {
      before.clear();
      before.add(valueOf(stored)); // a value that cannot be read fails the call before it writes
      return (stored != null) == ifPresent;
    }).map(written -> before.get(0));
  }

  private Future<Boolean> compareAndSet(K key, V expected, Encoded next, Duration ttl) {
    Encoded encoded = format.value(expected);
    return writeIf(lookUp(key), next, ttl, stored -> format.holds(stored, encoded));
  }

  /** Writes a value, or for null removes the key, if what the key holds passes a test; returns whether it has. */
  private Future<Boolean> writeIf(KeyLookup lookup, Encoded next, Duration ttl, Predicate<Buffer> test) {
    return namingClass(partition.transact(transaction -> lookup.find(transaction).map(found -> {
      if (!test.test(found.value())) {
        return false;
      }
      found.duplicates().forEach(transaction::delete);
      if (next == null) {
        transaction.delete(found.place());
      } else if (ttl == null) {
        transaction.put(found.place(), lookup.key().with(next));
      } else {
        transaction.put(found.place(), lookup.key().with(next), ttl);
      }
      return true;
    })), next);
  }

  private <A, R> Future<R> scan(ScanOptions options, Collector<Entry, A, R> collector) {
    return shared.call(partition, () -> Future.future(done -> {
      A sum = collector.supplier().get();
      partition.scan(options.setRange(ENTRIES))
          .exceptionHandler(done::tryFail)
          .endHandler(end -> done.tryComplete(collector.finisher().apply(sum)))
          .handler(entry -> collector.accumulator().accept(sum, entry));
    }));
  }

  @SuppressWarnings("unchecked") // as in every AsyncMap, the caller knows the types
  private K keyOf(Entry entry) {
    return (K) format.readKey(entry);
  }

  @SuppressWarnings("unchecked")
  private V valueOf(Buffer stored) {
    return (V) format.readValue(stored);
  }

  private static Duration ttl(long ttlMs) {
    if (ttlMs < 1) {
      throw ErrorCode.INVALID_ARGUMENT.failure("a time to live must be 1 ms or more, but is " + ttlMs);
    }
    return Duration.ofMillis(ttlMs);
  }

  private static <T> Future<T> namingClass(Future<T> write, Encoded value) {
    return write.recover(failure -> Future.failedFuture(
        value != null && failure instanceof BoroughException refused && refused.code() == ErrorCode.VALUE_TOO_LARGE
            ? refused.code().failure("a value of the class " + value.readBack().getClass().getTypeName()
                + " cannot be stored: " + refused.getMessage(), refused)
            : failure));
  }

  /** One call's search for the entry of a key, among the places at which a key with its contents may have put it. */
  private record KeyLookup(Key key) {
    /**
     * What the places of a key hold.
     *
     * @param place of the entry, or for a new one
     * @param value of the entry; null if there is none
     * @param duplicates the places of further entries, which the release with level 11 makes for equal keys
     */
    record Found(Buffer place, Buffer value, List<Buffer> duplicates) {}

    /** Returns whether only the key's own place matters, so that a plain read or write needs no transaction. */
    boolean isDirect() {
      return key.places().size() == 1;
    }

    Future<Found> find(Transaction transaction) {
      List<Future<Buffer>> reads = key.places().stream().map(transaction::get).toList();
      return Future.all(reads).map(all -> {
        List<Integer> taken =
            IntStream.range(0, reads.size()).filter(i -> reads.get(i).result() != null).boxed().toList();
        return taken.isEmpty() ? new Found(key.stored(), null, List.of())
            : new Found(key.places().get(taken.get(0)), reads.get(taken.get(0)).result(),
                taken.stream().skip(1).map(key.places()::get).toList());
      });
    }
  }
}
