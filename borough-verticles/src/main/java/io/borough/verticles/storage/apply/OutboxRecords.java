package io.borough.verticles.storage.apply;

import io.borough.impl.probe.Probes;
import io.borough.verticles.storage.format.KeySpace;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * The records of one database's outboxes, with the changes of the entry that is being applied. A record that the entry
 * changes often, such as a busy queue's, is written once.
 *
 * <p>The queues, counts and totals that were used last stay in memory, since a message's removal reads what its turn
 * has just written. Whoever changes these records in another way calls {@link #clear}.
 *
 * <p>Thread: the one that applies. Bounds: the changes of one entry, and {@value #MAX_BYTES} bytes.
 */
final class OutboxRecords {
  private static final int MAX_BYTES = 256 << 10;
  private static final int RECORD_BYTES = 120; // of the objects, besides the key and the value
  private static final byte[] ABSENT = {};

  private final Map<Key, byte[]> changed = new LinkedHashMap<>();
  private final Map<Key, byte[]> cached = new LinkedHashMap<>(16, 0.75f, true); // as the database has them
  private int bytes;

  /** Comparable, so that names with equal hashes do not make a map slow. */
  private record Key(byte[] bytes, int hash) implements Comparable<Key> {
    Key(byte[] bytes) {
      this(bytes, Arrays.hashCode(bytes));
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Key key && Arrays.equals(bytes, key.bytes);
    }

    @Override
    public int hashCode() {
      return hash;
    }

    @Override
    public int compareTo(Key other) {
      return Arrays.compare(bytes, other.bytes);
    }
  }

  /** Returns a record's value, which the caller does not change, or null. */
  byte[] get(RocksDB db, byte[] stored) throws RocksDBException {
    Key key = new Key(stored);
    byte[] value = changed.get(key);
    value = value != null ? value : cached.get(key);
    if (value == null) {
      byte[] read = db.get(stored);
      value = read == null ? ABSENT : read;
      if (isWorthCaching(key, value)) {
        cache(key, value);
      }
    }
    return value == ABSENT ? null : value;
  }

  /** Changes a record, or removes it when the value is null. */
  void set(byte[] stored, byte[] value) {
    changed.put(new Key(stored), value == null ? ABSENT : value);
  }

  /** Passes on the entry's changes, with null for a removed record. */
  void forEachChange(BiConsumer<byte[], byte[]> consumer) {
    changed.forEach((key, value) -> consumer.accept(key.bytes(), value == ABSENT ? null : value));
  }

  /** Ends an entry, and adds its changes to its batch. A store whose batch is not written applies no further entry. */
  void finish(RawWriteBatch batch) {
    changed.forEach((key, value) -> {
      if (value == ABSENT) {
        batch.delete(key.bytes());
      } else {
        batch.put(key.bytes(), value);
      }
      if (isWorthCaching(key, value)) {
        cache(key, value);
      } else {
        bytes -= bytesOf(key, cached.remove(key));
      }
    });
    changed.clear();
  }

  /** Forgets what the database had. */
  void clear() {
    cached.clear();
    bytes = 0;
  }

  /** Marks and absent queues are as many as the pairs of partitions, and would evict the others. */
  private static boolean isWorthCaching(Key key, byte[] value) {
    byte space = key.bytes()[0];
    return space == KeySpace.OUTBOX_COUNT.id() || space == KeySpace.METADATA.id()
        || space == KeySpace.QUEUE.id() && value != ABSENT;
  }

  private void cache(Key key, byte[] value) {
    bytes += bytesOf(key, value) - bytesOf(key, cached.put(key, value));
    while (bytes > Probes.limit("the cached bytes of outboxes", MAX_BYTES, 200)) {
      Iterator<Map.Entry<Key, byte[]>> oldestFirst = cached.entrySet().iterator();
      Map.Entry<Key, byte[]> oldest = oldestFirst.next();
      bytes -= bytesOf(oldest.getKey(), oldest.getValue());
      oldestFirst.remove();
    }
  }

  private static int bytesOf(Key key, byte[] value) {
    return value == null ? 0 : RECORD_BYTES + key.bytes().length + value.length;
  }
}
