package io.borough.verticles.storage.query;

import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.KeySpace;
import io.borough.verticles.storage.rocks.RangeIterator;
import io.borough.verticles.storage.rocks.ReadableDb;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * Passes the partitions that have a record in any of some spaces, in the order of their hashes.
 *
 * <p>A seek searches every level of the database, and costs as much as many steps to the next record. So the walk steps
 * over a partition's first records, and seeks only when there are more of them, or large ones. One thread.
 */
public final class PartitionWalk implements AutoCloseable {
  private static final int MAX_STEPS = 8;
  private static final int MAX_STEPPED_BYTES = 4 * 1024; // of a partition's values; about one block of a table
  private static final byte[] NO_BYTES = {};

  private final List<Position> positions = new ArrayList<>();
  private byte[] from; // as a key of any space; the partitions before it are passed

  /** Begins behind a partition or, when that is null, at a point of the ring. */
  public PartitionWalk(ReadableDb db, List<KeySpace> spaces, long point, String after) {
    from = after == null ? KeyLayout.from(point) : KeyLayout.afterAll(KeyLayout.prefix(after));
    for (KeySpace space : spaces) {
      positions.add(new Position(space, RangeIterator.toEndOfSpace(db, space.key(from))));
    }
  }

  /** Returns a stored key of the next partition, or null behind the last one. */
  public byte[] next() throws RocksDBException {
    byte[] first = null;
    for (Position position : positions) {
      byte[] key = position.firstFrom(from);
      if (key != null && (first == null || isBefore(key, first))) {
        first = key;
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
    positions.forEach(position -> position.range.close());
  }

  /** The walk's place in one space. It keeps its key, since each call of the iterator crosses into native code. */
  private static final class Position {
    private final KeySpace space;
    private final RangeIterator range;
    private RocksIterator records; // null before the first look
    private byte[] key; // null behind the last record

    Position(KeySpace space, RangeIterator range) {
      this.space = space;
      this.range = range;
    }

    /** Moves to the first key that is not before a key of any space, and returns it; null when there is none. */
    byte[] firstFrom(byte[] from) throws RocksDBException {
      if (records == null) {
        records = range.first();
        readKey();
      }
      long steppedBytes = 0;
      for (int steps = 0; key != null && isBefore(key, from); steps++) {
        steppedBytes += records.value(NO_BYTES); // its length
        if (steps < MAX_STEPS && steppedBytes <= MAX_STEPPED_BYTES) {
          records.next();
        } else {
          records.seek(space.key(from));
        }
        readKey();
      }
      return key;
    }

    private void readKey() throws RocksDBException {
      key = records.isValid() ? records.key() : null;
      if (key == null) {
        records.status(); // throws after a failure, which looks like the end
      }
    }
  }
}
