package io.borough.verticles.storage.apply;

import io.borough.impl.topology.Arc;
import io.borough.verticles.storage.batch.ExpiryIndex;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.KeyLayout.Expiring;
import io.borough.verticles.storage.format.KeySpace;
import io.borough.verticles.storage.rocks.RangeIterator;
import io.borough.verticles.storage.rocks.ReadableDb;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * Removes, for one log entry, records of partitions outside an arc. Those that totals count, and the pointers by time,
 * are removed one by one in the order of their keys, so the totals are right after each entry. The last entry deletes
 * the other partitions' ranges of every space. One thread.
 */
final class TrimApplier {
  private static final List<KeySpace> COUNTED =
      List.of(KeySpace.MESSAGE, KeySpace.DEAD_LETTER, KeySpace.DELAYED, KeySpace.TASK);
  private static final List<KeySpace> BY_PARTITION = KeySpace.where(KeySpace::isByPartition);
  private static final byte[] NO_BYTES = {};

  private final ReadableDb db;
  private final CommandApplier entry;
  private final ExpiryIndex.All indexes;
  private int examined;
  private long readBytes;

  /** Stored keys from one, included, to another, excluded. */
  private record Range(byte[] first, byte[] end) {}

  @FunctionalInterface
  private interface Removal {
    void of(byte[] key) throws RocksDBException;
  }

  private record Walk(Range range, Removal removal) {}

  TrimApplier(ReadableDb db, CommandApplier entry, ExpiryIndex.All indexes) {
    this.db = db;
    this.entry = entry;
    this.indexes = indexes;
  }

  /**
   * Continues at a stored key, and examines up to so many records; fewer when their values are large.
   *
   * @return the key at which the next entry continues, or null when no record outside the arc is left
   */
  byte[] remove(Arc kept, byte[] from, int limit) throws RocksDBException {
    for (Walk walk : walks(kept)) {
      byte[] first = Arrays.compareUnsigned(from, walk.range().first()) > 0 ? from : walk.range().first();
      byte[] rest = Arrays.compareUnsigned(first, walk.range().end()) < 0 ? walk(first, walk, limit) : null;
      if (rest != null) {
        return rest;
      }
    }
    for (KeySpace space : BY_PARTITION) {
      outside(kept, space).forEach(range -> entry.batch().deleteRange(range.first(), range.end()));
    }
    return null;
  }

  private List<Walk> walks(Arc kept) {
    List<Walk> walks = new ArrayList<>();
    for (KeySpace space : COUNTED) {
      Removal removal = space == KeySpace.TASK ? key -> entry.tasks().drop(KeyLayout.prefixOf(key), entry.revision())
          : key -> entry.outboxes().forget(space, key);
      outside(kept, space).forEach(range -> walks.add(new Walk(range, removal)));
    }
    walks.add(pointers(kept, Expiring.ENTRIES, indexes.entries()));
    walks.add(pointers(kept, Expiring.TIMERS, indexes.timers()));
    walks.add(pointers(kept, Expiring.MESSAGES, indexes.messages()));
    return walks;
  }

  private Walk pointers(Arc kept, Expiring kind, ExpiryIndex index) {
    byte[] first = kind.pointers().prefix();
    return new Walk(new Range(first, KeyLayout.afterAll(first)), pointer -> {
      byte[] key = kind.pointedTo(pointer);
      if (!KeyLayout.isWithin(kept, key)) {
        index.removePointer(entry.batch(), key, kind.pointerMs(pointer));
      }
    });
  }

  /** Returns the first key that the limits leave unexamined, or null at the end of the range. */
  private byte[] walk(byte[] first, Walk walk, int limit) throws RocksDBException {
    try (RangeIterator range = new RangeIterator(db, first, walk.range().end(), null)) {
      RocksIterator records = range.first();
      for (; records.isValid(); records.next()) {
        byte[] key = records.key();
        if (examined >= limit || readBytes >= ExpiryIndex.MAX_READ_BYTES) {
          return key;
        }
        examined++;
        readBytes += key.length + records.value(NO_BYTES);
        walk.removal().of(key);
      }
      records.status(); // throws after a failure, which looks like the end
    }
    return null;
  }

  /** Returns the ranges of a space that lie before and behind an arc. */
  private static List<Range> outside(Arc arc, KeySpace space) {
    List<Range> ranges = new ArrayList<>();
    if (arc.first() != 0) {
      ranges.add(new Range(space.prefix(), space.key(KeyLayout.from(arc.first()))));
    }
    if (arc.last() != -1) {
      ranges.add(new Range(space.key(KeyLayout.from(arc.last() + 1)), KeyLayout.afterAll(space.prefix())));
    }
    return ranges;
  }
}
