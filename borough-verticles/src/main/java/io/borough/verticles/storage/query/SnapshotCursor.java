package io.borough.verticles.storage.query;

import io.borough.error.BoroughException;
import io.borough.error.StorageException;
import io.borough.impl.message.StorageMessages.ScanEntry;
import io.borough.impl.message.StorageMessages.ScanPage;
import io.borough.impl.topology.BusId;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.rocks.GuardedRocksDb;
import io.borough.verticles.storage.rocks.ReadableDb;
import io.vertx.core.buffer.Buffer;
import java.util.function.Function;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Snapshot;

/**
 * What the {@code ScanRegistry} keeps of an open scan or export: a snapshot, its reader, and when it was used.
 *
 * <p>Each page has its own iterator. An iterator that is kept holds memory for as long as a reader pauses; a snapshot
 * holds only disk space. Any thread; pages and the close exclude each other.
 */
public abstract class SnapshotCursor {
  /** The bytes of an entry in a page besides its key and value. */
  private static final int ENTRY_OVERHEAD_BYTES = 16;

  private final GuardedRocksDb database;
  private final BusId owner;
  private final Function<StorageException, BoroughException> onFailure;
  private final byte[] prefix;
  private final Snapshot snapshot;
  private boolean closed;
  private volatile long openedNanos;
  private volatile long usedNanos;

  /**
   * Takes a snapshot of the current state of the database.
   *
   * @param onFailure called when a page could not be read; returns the failure for the reader
   */
  protected SnapshotCursor(GuardedRocksDb database, String partition, BusId owner,
      Function<StorageException, BoroughException> onFailure) {
    this.database = database;
    this.owner = owner;
    this.onFailure = onFailure;
    prefix = KeyLayout.prefix(partition); // may throw, so it comes before the snapshot
    snapshot = database.pin();
  }

  /** Returns whether the cursor stays open after its last page. */
  public abstract boolean held();

  /** Reads what {@link #page} returns, from an open snapshot. */
  protected abstract ScanPage read(ReadableDb db, long id, Buffer seek) throws RocksDBException;

  /** Reads a large page of at most so many entries, or an ordinary page if the cursor has no large ones. */
  protected ScanPage readLarge(ReadableDb db, long id, Buffer seek, int entries) throws RocksDBException {
    return read(db, id, seek);
  }

  /** Returns the prefix of the partition's keys. */
  protected final byte[] prefix() {
    return prefix;
  }

  protected final Snapshot snapshot() {
    return snapshot;
  }

  /** Returns the reader's bus id. */
  public final BusId owner() {
    return owner;
  }

  public final GuardedRocksDb database() {
    return database;
  }

  /** Returns when a page was last requested or read. */
  public final long usedNanos() {
    return usedNanos;
  }

  /** Returns when the cursor was opened. */
  public final long openedNanos() {
    return openedNanos;
  }

  public final void opened(long nanos) {
    openedNanos = nanos;
    usedNanos = nanos;
  }

  public final void used(long nanos) {
    usedNanos = nanos;
  }

  /** Reads the next ordinary page. */
  public final ScanPage page(long id, Buffer seek) {
    return page(id, seek, 0);
  }

  /**
   * Reads the next page.
   *
   * @param seek the key to continue from, with the full limit; null to continue after the last page
   * @param largeEntries 0, or the most entries of a large page
   * @return null when the cursor was closed meanwhile
   */
  public final synchronized ScanPage page(long id, Buffer seek, int largeEntries) {
    if (closed) {
      return null;
    }
    try {
      return database.use("read a page of a scan",
          db -> largeEntries > 0 ? readLarge(db, id, seek, largeEntries) : read(db, id, seek));
    } catch (StorageException e) {
      throw onFailure.apply(e);
    }
  }

  /** Returns the entry at which an iterator stands, with or without its key and its value. */
  protected static ScanEntry entry(byte[] key, RocksIterator iterator, boolean keys, boolean values) {
    byte[] value;
    if (values) {
      value = iterator.value();
    } else {
      value = new byte[KeyLayout.EXPIRING_HEADER_BYTES];
      iterator.value(value); // copies only the header, and of a short value all
    }
    return new ScanEntry(
        keys ? KeyLayout.userKey(key) : null,
        values ? KeyLayout.userValue(value) : null,
        KeyLayout.revision(value),
        KeyLayout.expiresMs(value));
  }

  /** Returns the whole entry at which an iterator stands, with a value that is not copied and cannot grow. */
  protected static ScanEntry entryView(byte[] key, RocksIterator iterator) {
    byte[] value = iterator.value();
    return new ScanEntry(
        KeyLayout.userKey(key), KeyLayout.userValueView(value), KeyLayout.revision(value), KeyLayout.expiresMs(value));
  }

  /** Returns the bytes that an entry counts as in a page. */
  protected static long bytes(ScanEntry entry) {
    return ENTRY_OVERHEAD_BYTES
        + (entry.key() == null ? 0 : entry.key().length())
        + (entry.value() == null ? 0 : entry.value().length());
  }

  /** Releases the snapshot, after a page that is being read. Returns true the first time. */
  public final synchronized boolean close() {
    if (closed) {
      return false;
    }
    closed = true;
    database.release(snapshot);
    return true;
  }
}
