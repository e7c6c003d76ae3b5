package io.borough.verticles.storage.rocks;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.StorageException;
import io.borough.impl.topology.Arc;
import io.borough.impl.wire.WireFormatException;
import io.borough.impl.wire.WireReader;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.storage.format.AppliedState;
import io.borough.verticles.storage.format.KeyLayout;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.FlushOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.Range;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;
import org.rocksdb.Status;
import org.slf4j.Logger;

/**
 * One open RocksDB that refuses use after its close. RocksDB itself would crash the process then.
 *
 * <p>Any thread. Every native call is made inside {@link #use}, under a read lock. {@link #close} takes the write lock:
 * it waits for the calls inside, and afterwards {@link #use} refuses. Callers get the database as an {@link
 * OverlaidRocksDb}, so they see the batches that are still in its overlay.
 */
public final class GuardedRocksDb {
  /** A call to an open database. */
  public interface Access<T> {
    T in(OverlaidRocksDb db) throws RocksDBException;
  }

  private static final Logger LOG = EscapingLogger.of(GuardedRocksDb.class);

  private final Path folder;
  private final RocksDB db;
  private final Overlays overlays;
  private final WriteOverlay overlay;
  private final OverlaidRocksDb overlaid;
  private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();
  private final Set<Snapshot> snapshots = ConcurrentHashMap.newKeySet(); // bounded by the scans
  private final Set<CompactRangeOptions> compactions = new HashSet<>(); // guarded by itself
  private volatile Consumer<BoroughException> onWriteFailure = failure -> { };
  private volatile boolean paused; // whether RocksDB begins no compaction by itself
  private volatile boolean closed;
  private long countedRecords;

  private GuardedRocksDb(RocksSettings settings, Path folder, RocksDB db) {
    this.folder = folder;
    this.db = db;
    this.overlays = settings.overlays();
    this.overlay = new WriteOverlay(db, settings, this::writeInBackground, this::writeFailed);
    this.overlaid = new OverlaidRocksDb(db, overlay);
    overlays.add(overlay);
  }

  /**
   * Opens a database that exists. It is opened as by {@link #openPaused} when the disk has no room for a compaction.
   *
   * @throws io.borough.error.StorageException {@code CORRUPT_DATA} when its files are damaged
   * @throws io.borough.error.RejectedException {@code FORMAT_TOO_NEW}
   */
  static GuardedRocksDb open(RocksSettings settings, Path folder) {
    if (settings.room().existsFor(folder)) {
      return open(settings, settings.existing(), folder);
    }
    LOG.info("{} is compacted only where that frees space, until the disk has more room", folder);
    return openPaused(settings, folder);
  }

  /** Opens a database that begins no compaction by itself until {@link #resumeCompactionsIfRoom}. */
  public static GuardedRocksDb openPaused(RocksSettings settings, Path folder) {
    GuardedRocksDb opened = open(settings, settings.paused(), folder);
    opened.paused = true;
    return opened;
  }

  private static GuardedRocksDb open(RocksSettings settings, Options options, Path folder) {
    GuardedRocksDb opened;
    try {
      opened = new GuardedRocksDb(settings, folder, RocksDB.open(options, folder.toString()));
    } catch (RocksDBException e) {
      throw RocksFailures.ofOpening(e, "cannot open " + folder);
    }
    try {
      opened.ensureFormat(settings);
      return opened;
    } catch (BoroughException e) {
      opened.close();
      throw e;
    }
  }

  /** Returns how many records were put or deleted since the last call. Only one thread at a time may call it. */
  public long countNewRecords() {
    long before = countedRecords;
    countedRecords = records();
    return countedRecords - before;
  }

  /** Returns how many records were put or deleted since the database was opened. */
  public long records() {
    return overlaid.records();
  }

  /** Creates an empty database in a folder that does not exist. */
  static GuardedRocksDb create(RocksSettings settings, Path folder) {
    GuardedRocksDb made;
    try {
      made = new GuardedRocksDb(settings, folder, RocksDB.open(settings.fresh(), folder.toString()));
    } catch (RocksDBException e) {
      throw RocksFailures.of(e, "cannot make " + folder);
    }
    try {
      made.writeFormat(settings);
      return made;
    } catch (BoroughException e) {
      made.close();
      throw e;
    }
  }

  private void writeFormat(RocksSettings settings) {
    use("write the format of " + folder, rocks -> {
      rocks.put(settings.writes(), KeyLayout.FORMAT_KEY, KeyLayout.format(KeyLayout.FORMER_FORMAT));
      return null;
    });
  }

  /** Returns the format that the database names. */
  public int format() {
    return version(use("read the format of " + folder, rocks -> rocks.get(KeyLayout.FORMAT_KEY)));
  }

  /**
   * Writes format {@value KeyLayout#FORMER_FORMAT} if the format is missing or older. This write comes before any write
   * of the new format, and so also reaches the disk before it. The first entry that needs a later format writes that.
   *
   * <p>A kill before the first flush leaves a database without any key. Earlier versions did not write the format into
   * such a database when they opened it again, and then filled it: a database without a format but with an applied
   * index is intact.
   *
   * @throws io.borough.error.StorageException {@code CORRUPT_DATA} when there are keys, but neither format nor applied
   *     index
   */
  private void ensureFormat(RocksSettings settings) {
    byte[] format = use("read the format of " + folder, rocks -> rocks.get(KeyLayout.FORMAT_KEY));
    if (format == null && applied().equals(AppliedState.NOTHING) && !isEmpty()) {
      throw ErrorCode.CORRUPT_DATA.failure(folder + " has neither a format nor an applied index");
    }
    if (format == null || version(format) < KeyLayout.FORMER_FORMAT) {
      writeFormat(settings);
    }
  }

  private int version(byte[] format) {
    if (format.length != 2) {
      throw ErrorCode.CORRUPT_DATA.failure(folder + " names its format in " + format.length + " bytes");
    }
    int version = (format[0] & 0xff) << 8 | format[1] & 0xff;
    if (version > KeyLayout.FORMAT) {
      throw ErrorCode.FORMAT_TOO_NEW.failure(
          folder + " has format " + version + ", and this version reads those up to " + KeyLayout.FORMAT);
    }
    return version;
  }

  private boolean isEmpty() {
    return use("read " + folder, rocks -> {
      try (var entries = rocks.newIterator()) {
        entries.seekToFirst();
        entries.status();
        return !entries.isValid();
      }
    });
  }

  /** Returns the applied state that is written in the database. */
  public AppliedState applied() {
    byte[] stored = use("read the applied index of " + folder, rocks -> rocks.get(KeyLayout.APPLIED_KEY));
    return stored == null ? AppliedState.NOTHING : AppliedState.read(stored);
  }

  /** Returns the partitions that the shard holds; null when the database does not say it. */
  public Arc arc() {
    return arcOf(use("read the arc of " + folder, rocks -> rocks.get(KeyLayout.ARC_KEY)), folder);
  }

  /** Reads the value of {@link KeyLayout#ARC_KEY}, which may be null. Throws {@code CORRUPT_DATA}. */
  public static Arc arcOf(byte[] stored, Path folder) {
    try {
      return stored == null ? null : Arc.readFrom(new WireReader(stored));
    } catch (WireFormatException e) {
      throw ErrorCode.CORRUPT_DATA.failure("the arc of " + folder + " is unreadable: " + e.getMessage(), e);
    }
  }

  /** Returns how far the log's clock is behind the voters' clocks, in milliseconds; 0 when it is not stored. */
  public long clockLagMs() {
    byte[] stored = use("read the clock of " + folder, rocks -> rocks.get(KeyLayout.CLOCK_LAG_KEY));
    return stored == null ? 0 : KeyLayout.int64(stored);
  }

  public Path folder() {
    return folder;
  }

  /**
   * Calls the database, which stays open during the call.
   *
   * @param what names the call in the message of a failure
   * @throws io.borough.error.UnavailableException {@code NOT_LEADER} when the database is closed
   */
  public <T> T use(String what, Access<T> access) {
    if (closed) {
      throw wasClosed();
    }
    lock.readLock().lock();
    try {
      if (closed) {
        throw wasClosed();
      }
      return access.in(overlaid);
    } catch (RocksDBException e) {
      throw RocksFailures.of(e, "cannot " + what);
    } finally {
      lock.readLock().unlock();
    }
  }

  /** Sets who is told, on any thread, that the open database has refused the batches of its overlay. */
  public void onWriteFailure(Consumer<BoroughException> listener) {
    onWriteFailure = listener;
  }

  private void writeFailed(RocksDBException cause) {
    if (!closed) {
      onWriteFailure.accept(RocksFailures.of(cause, "cannot write the latest entries"));
    }
  }

  private void writeInBackground(Access<Void> write) {
    try {
      use("write the overlay of " + folder, write);
    } catch (BoroughException e) { // the database has closed, or the listener has got the failure
      LOG.debug("An overlay is not written: {}", e.getMessage());
    }
  }

  private BoroughException wasClosed() {
    return ErrorCode.NOT_LEADER.failure("this node's replica was closed");
  }

  /** Returns the files of the database's tables. */
  public Set<Path> tables() {
    return use("list the tables of " + folder, this::tablesOf);
  }

  private Set<Path> tablesOf(OverlaidRocksDb rocks) {
    Set<Path> tables = new LinkedHashSet<>();
    for (LiveFileMetaData live : rocks.getLiveFilesMetaData()) {
      tables.add(folder.resolve(nameOf(live)));
    }
    return tables;
  }

  /** Returns the name of a table's file. */
  public static String nameOf(LiveFileMetaData table) {
    return table.fileName().substring(table.fileName().lastIndexOf('/') + 1);
  }

  /** Verifies a table. Returns its bytes; 0 when a compaction has replaced it. */
  public long verify(Path table, TableVerifier verifier) {
    return use("verify a table", rocks -> {
      try {
        return tablesOf(rocks).contains(table) ? verifier.verify(table) : 0;
      } catch (StorageException e) {
        if (tablesOf(rocks).contains(table)) {
          throw e;
        }
        return 0L;
      }
    });
  }

  /** Returns roughly the bytes from a stored key to another, in memory and in files, to about a block. */
  public long approximateBytes(String what, byte[] from, byte[] to) {
    return use(what, rocks -> {
      overlay.drain();
      return writtenBytes(from, to);
    });
  }

  /** Returns roughly the bytes of all records. Never waits for a write. */
  public long approximateBytes(String what) {
    return use(what, rocks -> overlay.bytes() + writtenBytes(new byte[1], new byte[] {-1}));
  }

  private long writtenBytes(byte[] from, byte[] to) {
    try (Slice first = new Slice(from); Slice end = new Slice(to)) {
      return db.getApproximateSizes(List.of(new Range(first, end)),
          SizeApproximationFlag.INCLUDE_FILES, SizeApproximationFlag.INCLUDE_MEMTABLES)[0];
    }
  }

  /** Returns a property, or null when there is none of that name. */
  public String property(String what, String name) {
    return use(what, rocks -> {
      try {
        return rocks.getProperty(name);
      } catch (RocksDBException e) {
        if (RocksFailures.codeOf(e) == Status.Code.NotFound) {
          return null;
        }
        throw e;
      }
    });
  }

  /** Keeps the current state readable until the snapshot is released or the database closes. */
  public Snapshot pin() {
    return use("take a snapshot", rocks -> {
      Snapshot snapshot = rocks.getSnapshot();
      snapshots.add(snapshot);
      return snapshot;
    });
  }

  /** Releases a snapshot. Does nothing when it was released before or the database is closed. */
  public void release(Snapshot snapshot) {
    lock.readLock().lock();
    try {
      if (snapshots.remove(snapshot)) {
        db.releaseSnapshot(snapshot);
      }
    } finally {
      lock.readLock().unlock();
    }
  }

  /** Writes the write buffer to a table, and waits for that. */
  public void flush() {
    use("flush " + folder, rocks -> {
      try (FlushOptions options = new FlushOptions().setWaitForFlush(true)) {
        rocks.flush(options);
      }
      return null;
    });
  }

  /** Returns whether the disk has room for a compaction of the usual size. */
  public boolean hasCompactionRoom(RocksSettings settings) {
    return settings.room().existsFor(folder);
  }

  /** Compacts a range and returns after the compaction. {@link #cancelCompactions} and {@link #close} end it early. */
  public void compact(byte[] from, byte[] to) {
    compact(from, to, BottommostLevelCompaction.kIfHaveCompactionFilter);
  }

  /** Compacts a range as {@link #compact} does, and also its tables at the lowest level that nothing overlaps. */
  public void rewrite(byte[] first, byte[] last) {
    compact(first, last, BottommostLevelCompaction.kForceOptimized);
  }

  private void compact(byte[] from, byte[] to, BottommostLevelCompaction lowest) {
    use("compact", rocks -> {
      overlay.drain(); // a compaction keeps the values that only the overlay has replaced
      try (CompactRangeOptions options = new CompactRangeOptions()) {
        options.setBottommostLevelCompaction(lowest);
        begin(options);
        try {
          db.compactRange(db.getDefaultColumnFamily(), from, to, options);
        } catch (RocksDBException e) {
          if (RocksFailures.codeOf(e) == Status.Code.Incomplete) {
            throw ErrorCode.STOPPED.failure("the compaction was ended");
          }
          throw e;
        } finally {
          end(options);
        }
      }
      return null;
    });
  }

  private void begin(CompactRangeOptions options) {
    synchronized (compactions) {
      if (closed) {
        throw wasClosed(); // close waits for this thread, and a compaction may take hours
      }
      compactions.add(options);
    }
  }

  private void end(CompactRangeOptions options) {
    synchronized (compactions) {
      compactions.remove(options);
    }
  }

  /** Lets a paused database compact by itself if the disk has room. After a failure the next call tries again. */
  public void resumeCompactionsIfRoom(RocksSettings settings) {
    if (!paused || !hasCompactionRoom(settings)) {
      return;
    }
    try {
      use("resume the compactions of " + folder, rocks -> {
        db.enableAutoCompaction(List.of(db.getDefaultColumnFamily()));
        return null;
      });
      paused = false;
    } catch (StorageException e) {
      LOG.warn("Compactions stay paused: {}", e.getMessage());
    }
  }

  public void cancelCompactions() {
    synchronized (compactions) { // so that none of the options is freed meanwhile
      compactions.forEach(options -> options.setCanceled(true));
    }
  }

  /**
   * Waits for the calls inside, releases every snapshot, writes the overlay and closes the database. A second close
   * does nothing.
   */
  public void close() {
    synchronized (compactions) {
      closed = true; // from here on, use() refuses
      cancelCompactions();
    }
    lock.writeLock().lock();
    try {
      snapshots.forEach(db::releaseSnapshot);
      snapshots.clear();
      drainAndClose();
    } catch (RocksDBException e) { // it is closed, and the Raft log has what is in no file
      LOG.warn("Closing {}: {}", folder, e.getMessage());
    } finally {
      lock.writeLock().unlock();
    }
  }

  private void drainAndClose() throws RocksDBException {
    try {
      if (db.isOwningHandle()) { // an overlay keeps its changes when the first close fails to write them
        overlay.drain();
      }
    } finally {
      overlays.remove(overlay);
      db.closeE();
    }
  }
}
