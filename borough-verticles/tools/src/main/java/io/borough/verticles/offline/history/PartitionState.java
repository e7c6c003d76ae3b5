package io.borough.verticles.offline.history;

import io.borough.impl.client.export.ExportLine;
import io.borough.impl.client.export.ExportWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * An exact export in a file, without what has expired.
 *
 * @param isPartial whether the partition has only a part of an import. Such a state equals no other
 * @param isEmpty whether it has neither entries nor timers
 */
public record PartitionState(Path file, boolean isPartial, boolean isEmpty, boolean hasEntries) {
  /** Copies what has not expired from an export into another file. */
  public static PartitionState of(Path export, Path copy, boolean timers, long nowMs) throws IOException {
    boolean isEmpty = true;
    boolean hasEntries = false;
    try (ExportFile in = new ExportFile(export)) {
      in.next();
      for (ExportLine line = in.next(); !(line instanceof ExportLine.End); line = in.next()) {
        if (line instanceof ExportLine.Timer timer && RewindPlan.isImportFlag(timer)) {
          return new PartitionState(export, true, false, hasEntries);
        }
        isEmpty &= line instanceof ExportLine.Task;
        hasEntries |= line instanceof ExportLine.Entry;
      }
    }
    new RewindPlan(0, true).select(export, copy, timers, nowMs);
    return new PartitionState(copy, false, isEmpty, hasEntries);
  }

  /** Writes the export of an empty partition, and returns its file. */
  public static Path empty(String partition, Path file) throws IOException {
    Files.write(file, ExportWriter.bytesOf(new ExportLine.Header(partition, 0, 0), ExportLine.EXACT_VERSION));
    return Files.write(file, ExportWriter.bytesOf(new ExportLine.End(0)), StandardOpenOption.APPEND);
  }

  /** Returns whether an import of another state would leave this one as it is. */
  public boolean isSameAs(PartitionState other) throws IOException {
    return !isPartial && !other.isPartial && !other.compare(this, 0).hasChanges();
  }

  /** Returns the kinds of what stands against a rewind to this state, as far as two whole states show it. */
  public List<String> obstacles(PartitionState present, long nowMs) throws IOException {
    return compare(present, nowMs).kindsNotUndone().stream().map(Event.Kind::word).toList();
  }

  /** Returns the plan of a rewind to this state, without its lines. */
  public RewindPlan compare(PartitionState present, long nowMs) throws IOException {
    RewindPlan plan = new RewindPlan(0, true);
    plan.compare(file, present.file, nowMs);
    return plan;
  }
}
