package io.borough.verticles.raft.log;

import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.io.FileProblem;
import io.borough.verticles.logging.EscapingLogger;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.slf4j.Logger;

/**
 * Reads a group's log, vote and configuration before Ratis opens them, so that a replica whose files are damaged is
 * known as such.
 *
 * <p>Ratis takes a record whose length reaches behind the end of its file for one that was never written to its end. It
 * forgets the record and all behind it, and deletes a file of which nothing is left. That is right after a crash, and
 * wrong when a bit of the length has changed: this replica may have acknowledged these entries. Other wrong lengths end
 * in failures that do not tell damage from a full disk, so that the replica would be tried again for minutes.
 */
public final class LogRepair {
  private static final Logger LOG = EscapingLogger.of(LogRepair.class);

  private LogRepair() {}

  /**
   * Restores the vote and the configuration ({@link VoteFiles}), deletes what a crash has left of a purged part of the
   * log, removes the record at the end of the log that a power cut has torn, if there is one, closes a log that ends
   * before the snapshot, and syncs the log.
   *
   * <p>The sync matters without a torn record, too: a process that was killed may have left intact records that it had
   * not synced. Ratis counts all that it reads as synced, and the replica would acknowledge them.
   *
   * @param current the folder of the log, which may be missing
   * @param snapshotIndex of the last entry that the newest snapshot holds; -1 without a snapshot
   * @return what is damaged; null when Ratis can open the group
   */
  public static FileProblem repair(Path current, long snapshotIndex) throws IOException {
    FileProblem vote = new VoteFiles(current).repair();
    return vote != null ? vote : read(current, snapshotIndex, true);
  }

  /** Returns what {@link #repair} would return. Writes nothing. */
  public static FileProblem damage(Path current, long snapshotIndex) throws IOException {
    FileProblem vote = new VoteFiles(current).damage();
    return vote != null ? vote : read(current, snapshotIndex, false);
  }

  private static FileProblem read(Path current, long snapshotIndex, boolean repairs) throws IOException {
    List<SegmentFile> all = SegmentFile.list(current);
    List<SegmentFile> segments = SegmentFile.withoutPurged(all, snapshotIndex);
    if (repairs) {
      endPurge(current, all.subList(0, all.size() - segments.size()));
    }
    long next = segments.isEmpty() ? 0 : segments.get(0).first();
    for (SegmentFile segment : segments) {
      if (segment.first() != next) {
        return new FileProblem(segment.path(), FileProblem.UNKNOWN,
            "the file begins with entry " + segment.first() + " where entry " + next + " belongs");
      }
      InOrder order = new InOrder(segment);
      List<FileProblem> problems = new ArrayList<>();
      SegmentReader reader = new SegmentReader(segment.path(), problems::add);
      reader.read(order);
      if (order.problem != null) {
        return order.problem;
      } else if (order.surplus > 0 && repairs) {
        LOG.info("{}: the entries that a new leader has replaced are cut off again", segment.path());
        cut(segment, order.surplus);
      }
      if (!problems.isEmpty() && !(segment.isOpen() && reader.end() > 0
          && (repairs ? TornTail.remove(segment.path(), reader.end())
              : TornTail.isTorn(segment.path(), reader.end())))) {
        return problems.get(0);
      }
      next = order.next;
      if (!segment.isOpen() && next != segment.last() + 1 && !isCutOff(segments, segment, next, reader.end())) {
        return new FileProblem(segment.path(), reader.end(),
            "the file ends with entry " + (next - 1) + ", and not with " + segment.last());
      }
      if (repairs) {
        finish(segment, next, reader.end(), snapshotIndex);
      }
    }
    return null;
  }

  /**
   * Gives a file that is not damaged the name that it should have, or syncs the open file.
   *
   * @param next the index behind the file's last entry
   * @param end offset of the end of the last entry
   */
  private static void finish(SegmentFile segment, long next, long end, long snapshotIndex) throws IOException {
    if (!segment.isOpen()) { // Ratis has closed it after a sync
      if (next != segment.last() + 1) {
        rename(segment, next - 1);
      }
    } else if (segment.first() < next && next <= snapshotIndex) {
      close(segment, next - 1, end);
    } else {
      DurableFiles.sync(segment.path());
    }
  }

  /** Ends a purge that a crash has cut off. Deletes the oldest file first, which never leaves a gap. */
  private static void endPurge(Path current, List<SegmentFile> purged) throws IOException {
    for (SegmentFile segment : purged) {
      LOG.info("{}: deleted, because a snapshot holds its entries and those that follow are purged", segment.path());
      Files.delete(segment.path());
    }
    if (!purged.isEmpty()) {
      DurableFiles.sync(current);
    }
  }

  /**
   * Returns whether Ratis was about to rename the last file: it has cut off entries that a new leader does not have,
   * and the process ended before the file got the name that says so.
   */
  private static boolean isCutOff(List<SegmentFile> segments, SegmentFile segment, long next, long end)
      throws IOException {
    return segment == segments.get(segments.size() - 1) && next != segment.first() && end == Files.size(segment.path());
  }

  /**
   * Closes the open file of a log that ends before the newest snapshot. The process was killed when the snapshot had
   * come and the file was still open. Ratis deletes only closed files for a snapshot, and could never append the
   * entries behind the gap.
   *
   * @param end offset of the end of the last entry; zeros may follow
   */
  private static void close(SegmentFile segment, long last, long end) throws IOException {
    cut(segment, end);
    rename(segment, last);
  }

  private static void rename(SegmentFile segment, long last) throws IOException {
    DurableFiles.move(segment.path(), segment.path().resolveSibling("log_" + segment.first() + "-" + last));
  }

  private static void cut(SegmentFile segment, long end) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(segment.path().toFile(), "rw")) {
      file.setLength(end);
    }
    DurableFiles.sync(segment.path());
  }

  /** Checks that the entries of a file follow one another. */
  private static final class InOrder implements SegmentReader.Entries {
    private final SegmentFile segment;
    private long next;
    private long surplus; // the offset of entries behind the last one that the name says; 0 for none
    private FileProblem problem;

    InOrder(SegmentFile segment) {
      this.segment = segment;
      this.next = segment.first();
    }

    @Override
    public boolean entry(long offset, LogEntryProto entry) {
      if (entry.getIndex() != next) {
        problem = new FileProblem(segment.path(), offset,
            "there is entry " + entry.getIndex() + " where entry " + next + " belongs");
        return false;
      } else if (!segment.isOpen() && next > segment.last()) { // Ratis renames a truncated file without a sync
        surplus = offset;
        return false;
      }
      next++;
      return true;
    }
  }
}
