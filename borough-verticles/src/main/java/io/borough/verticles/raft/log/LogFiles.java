package io.borough.verticles.raft.log;

import static io.borough.impl.invariant.Invariants.broken;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The files of a running log at one moment, with their sizes. Decides which of them may be purged.
 *
 * @param segments in the order of their entries
 */
public record LogFiles(List<Segment> segments) {
  /**
   * One file.
   *
   * @param last the index of its last entry; {@link Long#MAX_VALUE} for the newest file, which is never purged
   */
  public record Segment(long first, long last, long bytes) {}

  /** Reads the files in the folder of a log. Blocks. */
  public static LogFiles read(Path current) throws IOException {
    List<SegmentFile> files = SegmentFile.list(current);
    List<Segment> segments = new ArrayList<>();
    for (int i = 0; i < files.size(); i++) {
      SegmentFile file = files.get(i);
      boolean newest = file.isOpen() || i == files.size() - 1;
      segments.add(new Segment(file.first(), newest ? Long.MAX_VALUE : file.last(), sizeOf(file.path())));
    }
    return new LogFiles(List.copyOf(segments));
  }

  private static long sizeOf(Path file) throws IOException {
    try {
      return Files.size(file);
    } catch (NoSuchFileException e) { // Ratis has just closed or purged it
      return 0;
    }
  }

  /**
   * Returns the index up to which the log may be purged, or -1. Only files before a snapshot's last entry are purged.
   * Of these the newest stay for followers that are away, within a bound of entries and a bound of bytes.
   *
   * @param firstPreserved the first entry within the bound of entries
   * @param preservedBytes the bound of bytes
   * @param firstNeeded the first entry that a follower is catching up from
   * @param neededBytes the files from that entry on stay while they are within these bytes or the bound of entries
   */
  public long purgeIndex(
      long snapshotIndex, long firstPreserved, long preservedBytes, long firstNeeded, long neededBytes) {
    long bytes = 0;
    for (int i = segments.size() - 1; i >= 0; i--) {
      Segment segment = segments.get(i);
      if (segment.last() < snapshotIndex) { // without that entry Ratis cannot go on after it has sent the snapshot
        bytes += segment.bytes();
        boolean recent = segment.last() >= firstPreserved;
        boolean stays =
            recent && bytes <= preservedBytes || segment.last() >= firstNeeded && (recent || bytes <= neededBytes);
        if (!stays) {
          assert segment.last() < Math.min(snapshotIndex, Math.max(firstNeeded, firstPreserved))
              && (segment.last() < firstNeeded || bytes > neededBytes) || broken(segment + " is purged, and is needed");
          return segment.last();
        }
      }
    }
    return -1;
  }

  /** Returns the bytes of the files that have entries after an index. */
  public long bytesAfter(long index) {
    return segments.stream().filter(segment -> segment.last() > index).mapToLong(Segment::bytes).sum();
  }

  /** Returns where the last file with an entry up to an index ends, as {@link Segment#last} does; -1 for no file. */
  public long endOfFilesUpTo(long index) {
    return segments.stream().filter(segment -> segment.first() <= index).mapToLong(Segment::last).max().orElse(-1);
  }

  /** Returns whether the log has not been purged beyond the entry before an index. */
  public boolean reachesBackTo(long index) {
    return !segments.isEmpty() && segments.get(0).first() <= Math.max(0, index - 1);
  }
}
