package io.borough.verticles.storage.apply;

import io.borough.impl.command.EncodedCommand;
import io.borough.impl.command.ImportFlag;
import io.borough.verticles.storage.batch.CommittedEntry;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.KeyLayout.Expiring;
import io.borough.verticles.storage.rocks.RangeIterator;
import io.borough.verticles.storage.rocks.ReadableDb;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * The partitions of one database that have an {@link ImportFlag}, so that no call has to look for a flag on the disk.
 * A partition is added before its flag is written, and removed after the flag is gone. Applying an entry does not
 * depend on this class.
 *
 * <p>Threads: any may call the public methods. The others belong to the thread that applies.
 */
public final class OpenImports {
  private final Set<String> partitions = new ConcurrentSkipListSet<>();
  private volatile Since latest = new Since();

  /** A moment before a read. It leads to the imports that have ended later, and only readers keep it alive. */
  public final class Since {
    private String ended; // the partition of the next import that has ended; visible through next
    private volatile Since next;

    /** Returns whether a partition has had a part of an import at any time from this moment on. */
    public boolean includes(String partition) {
      if (has(partition)) { // first, because an import is listed as ended before it is removed
        return true;
      }
      for (Since each = this; each.next != null; each = each.next) {
        if (each.ended.equals(partition)) {
          return true;
        }
      }
      return false;
    }
  }

  private OpenImports() {}

  /** Finds the flags by their time in the index of timers, whose pointers may be stale. */
  static OpenImports load(ReadableDb db) throws RocksDBException {
    OpenImports imports = new OpenImports();
    try (RangeIterator range = new RangeIterator(db, Expiring.TIMERS.pointersFrom(ImportFlag.AT_MS),
        Expiring.TIMERS.pointersFrom(ImportFlag.AT_MS + 1), null)) {
      RocksIterator pointers = range.first();
      for (; pointers.isValid(); pointers.next()) {
        String partition = KeyLayout.partition(Expiring.TIMERS.pointedTo(pointers.key()));
        if (isFlagged(db, partition)) {
          imports.add(partition);
        }
      }
      pointers.status(); // throws after a failure, which looks like the end
    }
    return imports;
  }

  /** Returns whether a partition has a part of an import. */
  public boolean has(String partition) {
    return !partitions.isEmpty() && partitions.contains(partition);
  }

  /** Returns the present moment. */
  public Since now() {
    return latest;
  }

  void add(String partition) {
    partitions.add(partition);
  }

  /** Removes the partitions whose flags an entry has removed, after the entry was written. */
  void written(ReadableDb db, CommittedEntry entry) throws RocksDBException {
    if (partitions.isEmpty()) {
      return;
    }
    if (entry.isTrim()) {
      for (String partition : partitions) {
        endUnlessFlagged(db, partition);
      }
    }
    for (EncodedCommand command : entry.decoded().commands()) {
      if (!command.isMalformed() && command.isSupported()) {
        endUnlessFlagged(db, command.partition());
      }
    }
  }

  private void endUnlessFlagged(ReadableDb db, String partition) throws RocksDBException {
    if (partitions.contains(partition) && !isFlagged(db, partition)) {
      Since last = latest;
      last.ended = partition;
      last.next = new Since();
      latest = last.next;
      partitions.remove(partition);
    }
  }

  private static boolean isFlagged(ReadableDb db, String partition) throws RocksDBException {
    byte[] flag = db.get(KeyLayout.importFlag(KeyLayout.prefix(partition)));
    return flag != null && KeyLayout.expiresMs(flag) == ImportFlag.AT_MS;
  }
}
