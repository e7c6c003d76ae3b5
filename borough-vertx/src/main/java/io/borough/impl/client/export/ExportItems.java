package io.borough.impl.client.export;

import io.borough.error.ErrorCode;
import io.borough.impl.message.ExportItem;
import io.borough.impl.message.StorageMessages.ScanEntry;
import io.borough.info.ExportInfo;
import io.vertx.core.buffer.Buffer;

/** Turns the {@link ExportItem}s of one snapshot into the lines of its export, and counts them. One thread. */
public final class ExportItems {
  private final String partition;
  private ExportLine.Header header;
  private long clockLagMs;
  private long entries;
  private long timers;

  public ExportItems(String partition) {
    this.partition = partition;
  }

  /** Returns the line of the next item. */
  public ExportLine lineOf(ScanEntry item) {
    ExportItem kind = ExportItem.of(item);
    Buffer key = ExportItem.keyOf(item);
    if (kind == ExportItem.SUMMARY) {
      ExportItem.Summary summary = ExportItem.Summary.of(item);
      clockLagMs = summary.clockLagMs();
      header = new ExportLine.Header(partition, summary.messages(), summary.tasks());
      return header;
    } else if (kind == ExportItem.TIMER) {
      timers++;
      return ExportLine.Timer.of(key.toString(), item.expiresMs(), item.value());
    }
    entries++;
    long expiresMs = item.expiresMs() == 0 ? 0 : item.expiresMs() + clockLagMs;
    return kind == ExportItem.ANCHOR ? new ExportLine.Anchor(key, expiresMs)
        : new ExportLine.Entry(key, item.value(), expiresMs);
  }

  /** Returns the line that follows the last item. */
  public ExportLine end() {
    return new ExportLine.End(entries + timers);
  }

  /** Throws {@code NOT_FOUND} for the export of a partition that has nothing, as one of a mistyped name has. */
  public static void requireSomething(ExportInfo export) {
    if (export.entries() + export.timers() + export.omittedMessages() + export.omittedTasks() == 0) {
      throw ErrorCode.NOT_FOUND.failure("partition " + export.partition() + " has nothing to export; check its name");
    }
  }

  /** Describes the export, after its last item. */
  public ExportInfo info() {
    return header.toInfo(entries, timers);
  }
}
