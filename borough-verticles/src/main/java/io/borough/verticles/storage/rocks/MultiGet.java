package io.borough.verticles.storage.rocks;

import io.borough.error.ErrorCode;
import io.borough.impl.message.StorageMessages.ReadResult;
import io.borough.verticles.storage.format.KeyLayout;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;

/** Reads several stored keys by one call. Any thread; the caller keeps the database open. */
public final class MultiGet {
  private MultiGet() {}

  /**
   * Returns the results in the order of the keys, as they all were at one moment.
   *
   * @param bounds of all values together; not checked for a single key
   * @throws io.borough.error.RejectedException {@code BATCH_TOO_LARGE} when the values have more bytes
   */
  static List<ReadResult> read(RocksDB db, List<byte[]> keys, ReadBounds bounds) throws RocksDBException {
    return keys.size() == 1 ? readEach(db, keys) : readMany(db, keys, bounds);
  }

  /** Reads keys of different callers, which need no common moment and therefore no snapshot. */
  public static List<ReadResult> readEach(RocksDB db, List<byte[]> keys) throws RocksDBException {
    if (keys.size() == 1) {
      return List.of(KeyLayout.found(db.get(keys.get(0))));
    }
    try (ReadOptions options = new ReadOptions()) {
      return getSome(db, options, keys);
    }
  }

  private static List<ReadResult> readMany(RocksDB db, List<byte[]> keys, ReadBounds bounds) throws RocksDBException {
    int atOnce = bounds.valuesAtOnce();
    Snapshot snapshot = db.getSnapshot();
    try (ReadOptions options = new ReadOptions().setSnapshot(snapshot)) {
      List<ReadResult> found = new ArrayList<>(keys.size());
      long bytes = 0;
      for (int from = 0; from < keys.size(); from += atOnce) {
        for (ReadResult each : getSome(db, options, keys.subList(from, Math.min(from + atOnce, keys.size())))) {
          bytes += each.value() == null ? 0 : each.value().length();
          found.add(each);
        }
        if (bytes > bounds.maxReplyBytes()) {
          throw ErrorCode.BATCH_TOO_LARGE.failure("the values of " + keys.size() + " keys have more than "
              + bounds.maxReplyBytes() + " bytes together: ask for fewer");
        }
      }
      return found;
    } finally {
      db.releaseSnapshot(snapshot);
    }
  }

  private static List<ReadResult> getSome(RocksDB db, ReadOptions options, List<byte[]> keys) throws RocksDBException {
    List<byte[]> values = db.multiGetAsList(options, keys);
    List<ReadResult> found = new ArrayList<>(keys.size());
    for (int i = 0; i < keys.size(); i++) {
      byte[] value = values.get(i);
      // The Java side of multiGet reports a failed read as an absent key; a single get reports the failure.
      found.add(KeyLayout.found(value != null ? value : db.get(options, keys.get(i))));
    }
    return found;
  }
}
