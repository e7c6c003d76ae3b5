package io.borough.verticles.storage.rocks;

import io.borough.verticles.logging.EscapingLogger;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;

/**
 * Decides whether the disk has room for the compactions that RocksDB begins by itself. RocksDB does not check that in
 * a database that was just opened: a compaction that has filled the disk would fill it again at each opening.
 *
 * <p>Any thread; blocks on the disk.
 *
 * @param minFreeBytes the disk is full when less is free
 */
record CompactionRoom(long minFreeBytes) {
  private static final Logger LOG = EscapingLogger.of(CompactionRoom.class);

  /** A compaction writes at most the size of all tables, and in a large database about 300 MiB. */
  private static final long MAX_WRITTEN_BYTES = 512L << 20;
  /** The Raft log and a flush need space beside the compaction. */
  private static final long SPARE_BYTES = 8L << 20;

  /** Returns whether there is room for the database in a folder. A disk that cannot be measured counts as roomy. */
  boolean existsFor(Path database) {
    File[] tables = database.toFile().listFiles((folder, name) -> name.endsWith(".sst"));
    if (tables == null) {
      return true; // RocksDB reports what is wrong with the folder
    }
    long tableBytes = 0;
    for (File table : tables) {
      tableBytes += table.length(); // 0 for a table that has just been deleted
    }
    try {
      return suffices(Files.getFileStore(database).getUsableSpace(), tableBytes);
    } catch (IOException e) {
      LOG.debug("The free space of {} cannot be read: {}", database, e.toString());
      return true;
    }
  }

  /** Returns whether so many free bytes are enough for a database whose tables have so many bytes. */
  boolean suffices(long freeBytes, long tableBytes) {
    return freeBytes >= Math.max(minFreeBytes, Math.min(MAX_WRITTEN_BYTES, tableBytes + SPARE_BYTES));
  }
}
