package io.borough.impl.command.erasure;

import io.borough.impl.wire.RecordMessage;
import java.util.List;

/**
 * The content of a log entry that advances a shard's {@link OpenErasure}s. Each step may be logged more than once.
 *
 * @param completed the revisions of the erasures that are complete; none for the next step of the sweep
 * @param lastBackup see {@link CompleteErasure#lastBackup}
 */
public record ErasureStep(List<Long> completed, long lastBackup) implements RecordMessage {
  /** Removes some of what erased partitions have left in the indexes by time and in stored replies. */
  public static final ErasureStep SWEEP = new ErasureStep(List.of(), 0);
}
