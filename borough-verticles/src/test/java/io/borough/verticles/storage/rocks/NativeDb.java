package io.borough.verticles.storage.rocks;

import java.lang.reflect.Field;
import org.rocksdb.RocksDB;

/** Gives tests the RocksDB behind an overlay, for its counters and options, and to damage records. */
public final class NativeDb {
  private NativeDb() {}

  /** Returns RocksDB, which lacks the batches that are still in the overlay. */
  public static RocksDB of(OverlaidRocksDb db) {
    try {
      Field field = OverlaidRocksDb.class.getDeclaredField("db");
      field.setAccessible(true);
      return (RocksDB) field.get(db);
    } catch (ReflectiveOperationException e) {
      throw new AssertionError(e);
    }
  }

  /** Returns RocksDB when it has all earlier batches. */
  public static RocksDB drained(OverlaidRocksDb db) {
    db.getLatestSequenceNumber(); // drains the overlay
    return of(db);
  }
}
