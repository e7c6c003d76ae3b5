package io.borough.verticles.storage.apply;

import io.borough.impl.command.RangeCondition;
import io.borough.impl.probe.Probes;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.rocks.RangeIterator;
import io.borough.verticles.storage.rocks.ReadableDb;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * Decides for one log entry whether ranges of keys are as a scan has found them.
 *
 * <p>The store has the state before the log entry. A range that an earlier command of the same log entry has written to
 * counts as changed, even if it is as before: the caller reads it again.
 *
 * <p>Thread: the one that applies the entry.
 */
final class RangeChecks {
  private final NavigableSet<byte[]> written = new TreeSet<>(Arrays::compareUnsigned);
  private final NavigableMap<byte[], byte[]> cleared = new TreeMap<>(Arrays::compareUnsigned); // ends by first keys

  /** Notes that a command has put or deleted a key, as the store has it. */
  void written(byte[] key) {
    written.add(key);
  }

  /** Notes that a command has cleared a range. Ranges that touch become one, so that a look-up needs one of them. */
  void cleared(byte[] first, byte[] end) {
    if (Arrays.compareUnsigned(first, end) >= 0) {
      return;
    }
    byte[] from = first;
    byte[] to = end;
    Map.Entry<byte[], byte[]> before = cleared.floorEntry(first);
    if (before != null && Arrays.compareUnsigned(before.getValue(), first) >= 0) {
      from = before.getKey();
    }
    for (Map.Entry<byte[], byte[]> next = cleared.ceilingEntry(from);
        next != null && Arrays.compareUnsigned(next.getKey(), to) <= 0; next = cleared.ceilingEntry(from)) {
      to = Arrays.compareUnsigned(next.getValue(), to) > 0 ? next.getValue() : to;
      cleared.remove(next.getKey());
    }
    cleared.put(from, to);
  }

  /** Returns whether a key was noted as written, or lies in a range that was noted as cleared. */
  boolean isNoted(byte[] key) {
    Map.Entry<byte[], byte[]> range = cleared.floorEntry(key);
    return written.contains(key) || range != null && Arrays.compareUnsigned(key, range.getValue()) < 0;
  }

  /**
   * Returns whether a range is unchanged.
   *
   * @param first its first key, as the store has it
   * @param end the key after its last
   */
  boolean isUnchanged(ReadableDb db, byte[] first, byte[] end, RangeCondition expected) throws RocksDBException {
    if (Arrays.compareUnsigned(first, end) >= 0) {
      return expected.entries() == 0; // an empty range, which RocksDB would refuse
    }
    byte[] next = written.ceiling(first);
    if (next != null && Arrays.compareUnsigned(next, end) < 0) {
      Probes.reached("a listed range is written in the log entry of its transaction");
      return false;
    }
    Map.Entry<byte[], byte[]> last = cleared.lowerEntry(end);
    if (last != null && Arrays.compareUnsigned(first, last.getValue()) < 0) {
      return false;
    }
    return count(db, first, end, expected) == expected.entries();
  }

  /** Returns the number of entries, or a wrong one as soon as an entry shows that the range has changed. */
  private static int count(ReadableDb db, byte[] first, byte[] end, RangeCondition expected) throws RocksDBException {
    int count = 0;
    byte[] header = new byte[KeyLayout.EXPIRING_HEADER_BYTES];
    try (RangeIterator range = new RangeIterator(db, first, end, null)) {
      RocksIterator entries = range.first();
      for (; entries.isValid(); entries.next()) {
        count++;
        entries.value(header); // the whole value may be large
        if (count > expected.entries() || KeyLayout.revision(header) > expected.newest()) {
          return -1;
        }
      }
      entries.status(); // throws when the iterator has ended because of a damaged file
    }
    return count;
  }
}
