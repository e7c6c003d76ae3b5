package io.borough.verticles.storage.batch;

import io.borough.impl.probe.Probes;
import io.borough.verticles.storage.rocks.RangeIterator;
import io.borough.verticles.storage.rocks.ReadableDb;
import io.borough.verticles.storage.rocks.RocksFailures;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Status;

/**
 * Clears ranges for one log entry: a small range key by key, and any other with a range tombstone. RocksDB sorts all
 * range tombstones of its write buffer again after each new one, and writes a table when it has a thousand.
 *
 * <p>Both ways leave the same records. So replicas may choose differently, and the choice may depend on a replica's
 * files and on its {@link EmptyRanges}. The ranges must be in key spaces that only the batches of entries put into.
 *
 * <p>Bound: a search ends after a few keys, bytes or tombstones. Thread: the one that applies the entry.
 */
public final class RangeClearer {
  private static final int MAX_KEYS = 128;
  private static final int MAX_PASSED_TOMBSTONES = 256; // with the overwritten values among them
  private static final int MAX_RANGE_BYTES = 64 * 1024; // less than a blob's chunk with its key
  private static final long MAX_ENTRY_BYTES = 4 << 20; // the shard applies nothing else while they are read
  private static final byte[] NO_BYTES = {};

  private final ReadableDb db;
  private final RawWriteBatch batch;
  private final EmptyRanges empty;
  private final NavigableSet<byte[]> staged = new TreeSet<>(Arrays::compareUnsigned); // put, and not cleared since
  private final Set<byte[]> deleted = new TreeSet<>(Arrays::compareUnsigned); // by this clearer
  private int batchPosition = RawWriteBatch.FIRST_CHANGE; // the puts before it are noted
  private long readBytes;

  public RangeClearer(ReadableDb db, RawWriteBatch batch, EmptyRanges empty) {
    this.db = db;
    this.batch = batch;
    this.empty = empty;
  }

  /** Adds the removal of all records from a key, included, to a later one, also of those that the batch has put. */
  public void clear(byte[] first, byte[] end) throws RocksDBException {
    batchPosition = batch.forEachPut(batchPosition, key -> {
      staged.add(key);
      empty.written(key);
    });
    byte[] emptyUntil = empty.endAround(first);
    byte[] from = emptyUntil == null ? first : emptyUntil;
    if (Arrays.compareUnsigned(from, end) >= 0) {
      return;
    }
    Set<byte[]> own = staged.subSet(from, end);
    List<byte[]> stored = own.size() > MAX_KEYS || readBytes > MAX_ENTRY_BYTES ? null : fewKeys(from, end);
    if (stored == null) {
      batch.deleteRange(first, end);
    } else {
      for (byte[] key : stored) {
        // A key that a range tombstone hides may be an erased one, which must not reach a file again.
        if (!own.contains(key) && !deleted.contains(key) && db.get(key, NO_BYTES) != ReadableDb.NOT_FOUND) {
          delete(key);
        }
      }
      own.forEach(this::delete);
    }
    own.clear();
    if (stored == null || emptyUntil != null) { // most stores never need such a range, and their puts check none
      empty.add(first, end);
    }
  }

  private void delete(byte[] key) {
    batch.delete(key);
    deleted.add(key);
  }

  /** Returns all stored keys of a range, and perhaps some that are gone; null when the range is not small. */
  private List<byte[]> fewKeys(byte[] first, byte[] end) throws RocksDBException {
    int maxKeys = Probes.limit("the keys of a range that are deleted one by one", MAX_KEYS, 1);
    long maxReadBytes = readBytes + MAX_RANGE_BYTES;
    List<byte[]> keys = new ArrayList<>();
    try (RangeIterator range = RangeIterator.bounded(db, first, end, MAX_PASSED_TOMBSTONES)) {
      RocksIterator records = range.first();
      for (; records.isValid(); records.next()) {
        byte[] key = records.key();
        keys.add(key);
        readBytes += key.length + records.value(NO_BYTES);
        if (keys.size() > maxKeys || readBytes > maxReadBytes) {
          return null;
        }
      }
      records.status(); // throws after a failure, which looks like the end
      return keys;
    } catch (RocksDBException e) {
      if (RocksFailures.codeOf(e) == Status.Code.Incomplete) {
        return null;
      }
      throw e;
    }
  }

  /** Notes the remaining puts of the batch. To be called for every entry, after its last put into such a space. */
  public void finish() {
    if (!empty.isEmpty()) {
      batchPosition = batch.forEachPut(batchPosition, empty::written);
    }
  }
}
