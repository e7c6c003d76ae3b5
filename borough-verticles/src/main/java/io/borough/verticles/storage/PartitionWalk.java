package io.borough.verticles.storage;

import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.KeySpace;
import io.borough.verticles.storage.rocks.RangeIterator;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** Passes the partitions that have a record in any of some spaces, in the order of their hashes. One thread. */
final class PartitionWalk implements AutoCloseable {
  private final List<RangeIterator> ranges = new ArrayList<>();
  private final Map<KeySpace, RocksIterator> positions = new EnumMap<>(KeySpace.class);
  private byte[] from;

  /** Begins behind a partition or, when that is null, at a point of the ring. */
  PartitionWalk(RocksDB db, List<KeySpace> spaces, long point, String after) {
    from = after == null ? KeyLayout.from(point) : KeyLayout.afterAll(KeyLayout.prefix(after));
    for (KeySpace space : spaces) {
      RangeIterator range = RangeIterator.toEndOfSpace(db, space.key(from));
      ranges.add(range);
      positions.put(space, range.first());
    }
  }

  /** Returns a stored key of the next partition, or null behind the last one. */
  byte[] next() throws RocksDBException {
    byte[] first = null;
    for (Map.Entry<KeySpace, RocksIterator> position : positions.entrySet()) {
      RocksIterator keys = position.getValue();
      if (keys.isValid() && isBefore(keys.key(), from)) {
        keys.seek(position.getKey().key(from));
      }
      keys.status(); // throws after a failure, which looks like the end
      if (keys.isValid() && (first == null || isBefore(keys.key(), first))) {
        first = keys.key();
      }
    }
    if (first != null) {
      from = KeyLayout.afterAll(KeyLayout.prefixOf(first));
    }
    return first;
  }

  /** Compares two keys without their spaces. */
  private static boolean isBefore(byte[] one, byte[] other) {
    return Arrays.compareUnsigned(one, 1, one.length, other, 1, other.length) < 0;
  }

  @Override
  public void close() {
    ranges.forEach(RangeIterator::close);
  }
}
