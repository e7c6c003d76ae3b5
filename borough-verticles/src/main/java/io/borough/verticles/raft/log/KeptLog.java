package io.borough.verticles.raft.log;

import io.borough.error.ErrorCode;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.io.LogEntries;
import io.borough.verticles.logging.EscapingLogger;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;

/**
 * Keeps the files of a replica's log that Raft has purged and the backup of the log still needs. They are hard links in
 * a folder beside the log, because Ratis spends heap on each entry of its own log, and reads them all when it starts.
 *
 * <p>Threads: any; all methods but {@link #need} block on the disk, and exclude each other.
 */
public final class KeptLog {
  private static final Logger LOG = EscapingLogger.of(KeptLog.class);
  private static final int MAX_LISTINGS = 4;

  private final Path log;
  private final Path folder;
  private final AtomicReference<Need> need = new AtomicReference<>(); // null until it is known

  /**
   * The entries after an index are needed, as far as their files fit into some bytes.
   *
   * @param isFirm whether a purge must wait for their backup until the shard's leader gives that up
   */
  public record Need(long afterIndex, long maxBytes, boolean isFirm) {
    /** Nothing is kept. */
    public static final Need NOTHING = new Need(Long.MAX_VALUE, 0, false);
  }

  /** Keeps files of the log in the given folder. */
  public KeptLog(Path log) {
    this.log = log;
    this.folder = log.resolveSibling("kept");
  }

  /** Sets what is needed, and returns whether that has changed, so that a {@link #trim} is due. */
  public boolean need(Need next) {
    return !next.equals(need.getAndSet(next));
  }

  /** Keeps what is needed of the files that are about to be purged. Never fails: the purge matters more. */
  public synchronized void keep(long purgeIndex) {
    Need now = need.get();
    if (now == null ? !Files.exists(folder) : now.maxBytes() == 0) { // the folder remembers the option over a restart
      return;
    }
    try {
      createFolder();
      for (SegmentFile file : SegmentFile.list(log)) {
        if (!file.isOpen() && file.last() <= purgeIndex && (now == null || file.last() > now.afterIndex())) {
          linkInto(folder, file);
        }
      }
    } catch (IOException e) {
      LOG.warn("The log in {} is not kept for its backup: {}", log, e.toString());
    }
    trim();
  }

  /** Deletes the files that are not needed, and the oldest of those that do not fit. Never fails. */
  public synchronized void trim() {
    Need now = need.get();
    try {
      if (now != null && now.maxBytes() == 0) {
        DurableFiles.delete(folder);
      } else if (now != null) {
        createFolder();
        List<SegmentFile> files = SegmentFile.list(folder);
        long bytes = 0;
        for (int i = files.size() - 1; i >= 0; i--) {
          bytes += Files.size(files.get(i).path());
          if (bytes > now.maxBytes() || files.get(i).last() <= now.afterIndex()) {
            Files.delete(files.get(i).path());
          }
        }
      }
    } catch (IOException e) {
      if (Files.exists(log)) { // otherwise the replica was removed
        LOG.warn("The files in {} are not deleted yet: {}", folder, e.toString());
      }
    }
  }

  private void createFolder() throws IOException {
    if (!Files.exists(folder)) {
      Files.createDirectory(folder); // not its parent: the replica may have been removed
    }
  }

  /** Returns whether a kept file has an entry at or before an index. */
  public synchronized boolean has(long index) throws IOException {
    return SegmentFile.list(folder).stream().anyMatch(file -> file.first() <= index);
  }

  /** Deletes the kept files that have an entry at or before an index. A firm need keeps them, unless overruled. */
  public synchronized void drop(long index, boolean overrules) throws IOException {
    Need now = need.get();
    if (now != null && now.isFirm() && !overrules) {
      return;
    }
    for (SegmentFile file : SegmentFile.list(folder)) {
      if (file.first() <= index) {
        Files.delete(file.path());
      }
    }
  }

  /**
   * Links the files with some applied entries into a new folder, for {@link #read}.
   *
   * @return false, and leaves no folder, when entries are missing
   */
  public synchronized boolean link(long first, long last, Path into) throws IOException {
    for (int i = 0; i < MAX_LISTINGS; i++) { // Ratis may rename its open file meanwhile
      Files.createDirectory(into);
      List<SegmentFile> files = new ArrayList<>(SegmentFile.list(folder));
      files.addAll(SegmentFile.list(log));
      files.sort(Comparator.comparingLong(SegmentFile::first));
      long next = first;
      for (SegmentFile file : files) {
        long end = file.isOpen() ? last : Math.min(last, file.last());
        if (file.first() <= next && next <= end && linkInto(into, file)) {
          next = end + 1;
        }
      }
      if (next > last) {
        return true;
      }
      DurableFiles.delete(into);
    }
    return false;
  }

  /** Returns false when the file is gone. */
  private static boolean linkInto(Path into, SegmentFile file) throws IOException {
    Path link = into.resolve(file.path().getFileName());
    try {
      if (!Files.exists(link)) {
        DurableFiles.linkOrCopy(file.path(), link);
      }
      return true;
    } catch (NoSuchFileException e) {
      return false;
    }
  }

  /** Reads linked files, as {@link LogEntries#read} says. */
  public static void read(Path linked, long first, long last, LogEntries.Sink entries) throws IOException {
    AtomicLong next = new AtomicLong(first);
    for (SegmentFile file : SegmentFile.list(linked)) {
      new SegmentReader(file.path(), problem -> {
        throw ErrorCode.CORRUPT_DATA.failure(problem.file() + " is damaged: " + problem.problem());
      }).read((offset, entry) -> {
        if (next.compareAndSet(entry.getIndex(), entry.getIndex() + 1)) {
          entries.add(entry.getTerm(), entry.getIndex(),
              entry.hasStateMachineLogEntry() ? entry.getStateMachineLogEntry().getLogData().toByteArray() : null);
        }
        return next.get() <= last; // Ratis may be writing behind that entry
      });
    }
    if (next.get() <= last) {
      throw ErrorCode.CORRUPT_DATA.failure("the log in " + linked + " lacks entry " + next);
    }
  }
}
