package io.borough.verticles.storage.batch;

import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Some ranges of stored keys that are known to have no record. The {@link RangeClearer} begins behind them, and so does
 * not pass over the tombstones of what a table has lost at its beginning.
 *
 * <p>Forgetting a range is always correct. Bound: all ranges are forgotten when they exceed {@link #MAX_BYTES}. Thread:
 * the one that applies.
 */
public final class EmptyRanges {
  private static final int MAX_BYTES = 128 * 1024; // some 700 ranges with short keys
  private static final int RANGE_OVERHEAD_BYTES = 80;

  private final NavigableMap<byte[], byte[]> ends = new TreeMap<>(Arrays::compareUnsigned); // by first keys; disjoint
  private int bytes;

  boolean isEmpty() {
    return ends.isEmpty();
  }

  /** Returns the end of the range that has a key, or null when no range has it. */
  byte[] endAround(byte[] key) {
    Map.Entry<byte[], byte[]> range = ends.floorEntry(key);
    return range != null && Arrays.compareUnsigned(key, range.getValue()) < 0 ? range.getValue() : null;
  }

  /** Notes that a range has no record from its first key, included, to its end. Ranges that overlap become one. */
  void add(byte[] first, byte[] end) {
    byte[] from = endAround(first) == null ? first : ends.floorKey(first);
    byte[] to = end;
    for (byte[] next = ends.ceilingKey(from); next != null && Arrays.compareUnsigned(next, to) < 0;
        next = ends.ceilingKey(from)) {
      byte[] nextEnd = remove(next);
      to = Arrays.compareUnsigned(nextEnd, to) > 0 ? nextEnd : to;
    }
    put(from, to);
  }

  /** Notes that a key has got a record. A range that has the key now ends before it. */
  void written(byte[] key) {
    if (endAround(key) != null) {
      byte[] first = ends.floorKey(key);
      remove(first);
      if (!Arrays.equals(first, key)) {
        put(first, key);
      }
    }
  }

  private void put(byte[] first, byte[] end) {
    if (bytes + bytesOf(first, end) > MAX_BYTES) {
      ends.clear();
      bytes = 0;
    }
    ends.put(first, end);
    bytes += bytesOf(first, end);
  }

  private byte[] remove(byte[] first) {
    byte[] end = ends.remove(first);
    bytes -= bytesOf(first, end);
    return end;
  }

  private static int bytesOf(byte[] first, byte[] end) {
    return first.length + end.length + RANGE_OVERHEAD_BYTES;
  }
}
