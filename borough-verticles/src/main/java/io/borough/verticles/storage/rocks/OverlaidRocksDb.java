package io.borough.verticles.storage.rocks;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.rocksdb.Checkpoint;
import org.rocksdb.FlushOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.MutableDBOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Snapshot;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * A database as {@link GuardedRocksDb#use} shows it, in which the batches of its {@link WriteOverlay} seem written.
 * Point reads look into the overlay, and all other calls that read or write records drain the overlay first.
 *
 * <p>The methods have RocksDB's names. None returns the native database, so no caller can pass the overlay by.
 *
 * <p>Thread: any; one at a time calls {@link #writeBack}.
 */
public final class OverlaidRocksDb implements ReadableDb {
  private final RocksDB db;
  private final WriteOverlay overlay;
  private final AtomicLong records = new AtomicLong();

  OverlaidRocksDb(RocksDB db, WriteOverlay overlay) {
    this.db = db;
    this.overlay = overlay;
  }

  /**
   * Gives the overlay a batch in RocksDB's format, which has only puts and deletions of single keys.
   *
   * @param batch is copied, from its beginning
   * @return false when the overlay does not take this batch, so that the caller must {@link #write} it
   */
  public boolean writeBack(byte[] batch, int batchBytes, int count) throws RocksDBException {
    boolean isTaken = overlay.add(batch, batchBytes, count);
    records.addAndGet(isTaken ? count : 0);
    return isTaken;
  }

  /** Returns how many records were put or deleted, including those that the overlay has merged. */
  long records() {
    return records.get();
  }

  @Override
  public byte[] get(byte[] key) throws RocksDBException {
    byte[] found = overlay.find(key);
    return found == WriteOverlay.UNKNOWN ? db.get(key) : found;
  }

  @Override
  public byte[] get(ReadOptions options, byte[] key) throws RocksDBException {
    byte[] found = needsOverlay(options) ? overlay.find(key) : WriteOverlay.UNKNOWN;
    return found == WriteOverlay.UNKNOWN ? db.get(options, key) : found;
  }

  @Override
  public int get(byte[] key, byte[] header) throws RocksDBException {
    byte[] found = overlay.find(key);
    return found == WriteOverlay.UNKNOWN ? db.get(key, header) : copy(found, header);
  }

  @Override
  public int get(ReadOptions options, byte[] key, byte[] header) throws RocksDBException {
    byte[] found = needsOverlay(options) ? overlay.find(key) : WriteOverlay.UNKNOWN;
    return found == WriteOverlay.UNKNOWN ? db.get(options, key, header) : copy(found, header);
  }

  /** A snapshot has drained the overlay, so the changes that the overlay has now came after the snapshot. */
  private boolean needsOverlay(ReadOptions options) {
    return overlay.hasChanges() && options.snapshot() == null;
  }

  private static int copy(byte[] value, byte[] header) {
    if (value == null) {
      return NOT_FOUND;
    }
    System.arraycopy(value, 0, header, 0, Math.min(value.length, header.length));
    return value.length;
  }

  /** Reads keys as they all were at one moment. */
  public List<byte[]> multiGetAsList(List<byte[]> keys) throws RocksDBException {
    overlay.drain();
    return db.multiGetAsList(keys);
  }

  /** Reads keys at the snapshot of the options. Without a snapshot, each key is read at a moment of its own. */
  public List<byte[]> multiGetAsList(ReadOptions options, List<byte[]> keys) throws RocksDBException {
    if (!needsOverlay(options)) {
      return db.multiGetAsList(options, keys);
    }
    List<byte[]> values = new ArrayList<>(keys.size());
    List<byte[]> unknown = new ArrayList<>(keys.size());
    for (byte[] key : keys) {
      byte[] found = overlay.find(key);
      values.add(found);
      if (found == WriteOverlay.UNKNOWN) {
        unknown.add(key);
      }
    }
    if (!unknown.isEmpty()) {
      Iterator<byte[]> stored = db.multiGetAsList(options, unknown).iterator();
      values.replaceAll(found -> found == WriteOverlay.UNKNOWN ? stored.next() : found);
    }
    return values;
  }

  /** Opens an iterator over all current records, which the caller closes. */
  public RocksIterator newIterator() {
    return drained().newIterator();
  }

  @Override
  public RocksIterator newIterator(ReadOptions options) {
    return (needsOverlay(options) ? drained() : db).newIterator(options);
  }

  /** Keeps the current state readable until {@link #releaseSnapshot}. */
  public Snapshot getSnapshot() {
    return drained().getSnapshot();
  }

  /** Lets compactions drop the records that only this snapshot has kept. */
  public void releaseSnapshot(Snapshot snapshot) {
    db.releaseSnapshot(snapshot);
  }

  /** Returns RocksDB's sequence number of the last change. */
  public long getLatestSequenceNumber() {
    return drained().getLatestSequenceNumber();
  }

  @Override
  public String getName() {
    return db.getName();
  }

  /** Returns a property as it is when RocksDB has all earlier batches. */
  public String getProperty(String name) throws RocksDBException {
    return drained().getProperty(name);
  }

  /** Returns a numeric property of RocksDB alone. Never waits for a write, so the overlay's batches do not count. */
  public long getLongProperty(String name) throws RocksDBException {
    return db.getLongProperty(name);
  }

  /** Returns the present tables, which lack the records that are still in the overlay or in the write buffer. */
  public List<LiveFileMetaData> getLiveFilesMetaData() {
    return db.getLiveFilesMetaData();
  }

  void setDBOptions(MutableDBOptions options) throws RocksDBException {
    db.setDBOptions(options);
  }

  /** Returns the database when it has all earlier batches. A failure to write them is thrown unchecked. */
  private RocksDB drained() {
    try {
      overlay.drain();
      return db;
    } catch (RocksDBException e) {
      throw RocksFailures.of(e, "cannot write the latest entries");
    }
  }

  /** A flush that nobody awaits only frees RocksDB's memory, and must not block, so it leaves the overlay alone. */
  public void flush(FlushOptions options) throws RocksDBException {
    (options.waitForFlush() ? drained() : db).flush(options);
  }

  /** Writes a checkpoint that has all earlier batches into a folder that does not exist. */
  public void createCheckpoint(Path target) throws RocksDBException {
    try (FlushOptions flush = new FlushOptions().setWaitForFlush(true); Checkpoint copy = Checkpoint.create(db)) {
      flush(flush); // without RocksDB's own log, a checkpoint has only what is in files
      copy.createCheckpoint(target.toString());
    }
  }

  /** Writes a batch straight to RocksDB, after all earlier batches. */
  public void write(WriteOptions options, WriteBatch batch) throws RocksDBException {
    drained().write(options, batch);
    records.addAndGet(batch.count());
  }

  /** Puts a record straight into RocksDB, after all earlier batches. */
  public void put(WriteOptions options, byte[] key, byte[] value) throws RocksDBException {
    drained().put(options, key, value);
    records.incrementAndGet();
  }

  /** Deletes a record straight from RocksDB, after all earlier batches. */
  public void delete(WriteOptions options, byte[] key) throws RocksDBException {
    drained().delete(options, key);
    records.incrementAndGet();
  }
}
