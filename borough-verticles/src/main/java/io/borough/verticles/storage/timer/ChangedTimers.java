package io.borough.verticles.storage.timer;

import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.rocks.ReadableDb;
import io.vertx.core.buffer.Buffer;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.rocksdb.RocksDBException;

/** The timers as the changes of one log entry leave them, which the store has only after the entry. One thread. */
public final class ChangedTimers {
  private final NavigableMap<byte[], Found> changed = new TreeMap<>(Arrays::compareUnsigned); // null when removed
  private final NavigableMap<byte[], byte[]> cleared = new TreeMap<>(Arrays::compareUnsigned); // disjoint ranges

  /** An encoded timer, and the time at which it runs next. */
  public record Found(Buffer timer, long atMs) {}

  public void set(byte[] key, Buffer timer, long atMs) {
    changed.put(key, new Found(timer, atMs));
  }

  public void removed(byte[] key) {
    changed.put(key, null);
  }

  /** Notes that all records of a partition in one key space are removed. */
  public void dropped(byte[] first, byte[] end) {
    changed.subMap(first, end).clear();
    cleared.put(first, end);
  }

  /** Returns the timer with this stored key, or null. */
  public Found find(ReadableDb db, byte[] key) throws RocksDBException {
    Map.Entry<byte[], byte[]> range = cleared.floorEntry(key);
    if (changed.containsKey(key) || range != null && Arrays.compareUnsigned(key, range.getValue()) < 0) {
      return changed.get(key);
    }
    byte[] stored = db.get(key);
    return stored == null ? null : new Found(KeyLayout.userValue(stored), KeyLayout.expiresMs(stored));
  }
}
