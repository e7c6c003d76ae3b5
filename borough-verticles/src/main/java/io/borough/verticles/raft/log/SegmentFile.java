package io.borough.verticles.raft.log;

import io.borough.verticles.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One file of a log, with what its name says about the entries in it.
 *
 * @param first the index of its first entry
 * @param last the index of its last entry; -1 for the open segment, to which Ratis still writes
 */
public record SegmentFile(Path path, long first, long last) {
  private static final Pattern NAME = Pattern.compile("log_(?:inprogress_(\\d{1,18})|(\\d{1,18})-(\\d{1,18}))");

  /** Returns whether Ratis still writes to the file. */
  boolean isOpen() {
    return last < 0;
  }

  /**
   * Returns the files of a log in the order of their entries.
   *
   * @param current the folder of the log, which may be missing
   */
  public static List<SegmentFile> list(Path current) throws IOException {
    List<SegmentFile> found = new ArrayList<>();
    for (Path path : DurableFiles.listIfPresent(current)) {
      Matcher name = NAME.matcher(path.getFileName().toString());
      if (name.matches()) {
        found.add(name.group(1) != null ? new SegmentFile(path, Long.parseLong(name.group(1)), -1)
            : new SegmentFile(path, Long.parseLong(name.group(2)), Long.parseLong(name.group(3))));
      }
    }
    found.sort(Comparator.comparingLong(SegmentFile::first));
    return found;
  }

  /**
   * Returns the files of a log without those that a purge has left when a crash cut it off. Ratis deletes the newest of
   * the purged files first, so that older ones may be left before a gap. Nobody needs them when a snapshot holds all
   * entries before the end of the gap.
   *
   * @param snapshotIndex of the last entry that the newest snapshot holds; -1 without a snapshot
   */
  public static List<SegmentFile> withoutPurged(List<SegmentFile> segments, long snapshotIndex) {
    for (int i = segments.size() - 1; i > 0; i--) {
      SegmentFile before = segments.get(i - 1);
      long first = segments.get(i).first();
      if (!before.isOpen() && before.last() + 1 < first && snapshotIndex >= first - 1) {
        return segments.subList(i, segments.size());
      }
    }
    return segments;
  }

  /**
   * Returns the lowest index that a log may have an entry for; -1 when it has no files.
   *
   * @param current the folder of the log, which may be missing
   */
  public static long firstIndex(Path current) throws IOException {
    List<SegmentFile> segments = list(current);
    return segments.isEmpty() ? -1 : segments.get(0).first;
  }
}
