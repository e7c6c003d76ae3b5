package io.borough.verticles.storage.rocks;

import io.borough.verticles.storage.format.KeyLayout;
import java.util.Arrays;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;

/**
 * An iterator over a range of stored keys, with the native objects that it needs. Without an upper bound RocksDB looks
 * for the next key behind a range, and passes over every removed record on its way: millions in a busy store.
 *
 * <p>Thread: one at a time.
 */
public final class RangeIterator implements AutoCloseable {
  private final Slice lower;
  private final Slice upper;
  private final ReadOptions options;
  private final RocksIterator keys;

  /** Receives each record of a walk. */
  public interface Visitor {
    /** Reads the key or the value at which the iterator stands, and does not move it. */
    void visit(RocksIterator record) throws RocksDBException;
  }

  /**
   * Opens an iterator without a position.
   *
   * @param end the first key behind the range
   * @param snapshot null for the current state
   */
  public RangeIterator(ReadableDb db, byte[] first, byte[] end, Snapshot snapshot) {
    this(db, new ReadOptions().setSnapshot(snapshot), first, end);
  }

  private RangeIterator(ReadableDb db, ReadOptions own, byte[] first, byte[] end) {
    lower = new Slice(first);
    upper = new Slice(end);
    options = own.setIterateLowerBound(lower).setIterateUpperBound(upper);
    keys = db.newIterator(options);
  }

  /**
   * Opens an iterator over the current state, which fails as {@code Incomplete} when one step passes over too many
   * tombstones and overwritten values. It also shows the records that range tombstones hide, because RocksDB would pass
   * over those without counting them.
   */
  @SuppressWarnings("deprecation") // without the option the iterator is still correct, and only its bound is weaker
  public static RangeIterator bounded(ReadableDb db, byte[] first, byte[] end, int maxPassed) {
    return new RangeIterator(
        db, new ReadOptions().setMaxSkippableInternalKeys(maxPassed).setIgnoreRangeDeletions(true), first, end);
  }

  /** Opens an iterator over a snapshot for a bulk read, whose blocks would push all others out of the block cache. */
  public static RangeIterator uncached(ReadableDb db, byte[] first, byte[] end, Snapshot snapshot) {
    return new RangeIterator(db, new ReadOptions().setSnapshot(snapshot).setFillCache(false), first, end);
  }

  /** Opens an iterator over the current state, from a key to the end of its key space. */
  public static RangeIterator toEndOfSpace(ReadableDb db, byte[] first) {
    return new RangeIterator(db, first, KeyLayout.afterAll(Arrays.copyOf(first, 1)), null);
  }

  /** Visits the current records whose keys begin with a prefix, and returns their number. */
  public static long forEach(ReadableDb db, byte[] prefix, Visitor visitor) throws RocksDBException {
    return forEach(db, prefix, KeyLayout.afterAll(prefix), visitor);
  }

  /** Visits the current records of a range, and returns their number. */
  public static long forEach(ReadableDb db, byte[] first, byte[] end, Visitor visitor) throws RocksDBException {
    long count = 0;
    try (RangeIterator range = new RangeIterator(db, first, end, null)) {
      RocksIterator records = range.first();
      for (; records.isValid(); records.next()) {
        visitor.visit(records);
        count++;
      }
      records.status(); // throws after a failure, which looks like the end
    }
    return count;
  }

  /** Returns RocksDB's iterator at the first key of the range. */
  public RocksIterator first() {
    keys.seekToFirst();
    return keys;
  }

  /** Returns RocksDB's iterator at the last key of the range. */
  public RocksIterator last() {
    keys.seekToLast();
    return keys;
  }

  @Override
  public void close() {
    keys.close();
    options.close();
    upper.close();
    lower.close();
  }
}
