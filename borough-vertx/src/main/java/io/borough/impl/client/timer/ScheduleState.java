package io.borough.impl.client.timer;

import io.borough.error.ErrorCode;
import io.borough.impl.topology.OwnPartitions;
import io.borough.impl.wire.WireFormatException;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.vertx.core.buffer.Buffer;

/**
 * The one entry of the partition of a cluster's schedule. Encoded: the format (1 byte), then the fields in their order,
 * the text as in messages.
 *
 * @param lastMs the time for which the last run was started; 0 before the first
 * @param skipped the times at which the former run was open
 * @param failure with which the last run has ended, or null
 */
public record ScheduleState(long lastMs, long skipped, String failure) {
  /** The state of a partition without the entry. */
  public static final ScheduleState NONE = new ScheduleState(0, 0, null);

  private static final int VERSION = 1;

  /** Returns the entry's key. */
  public static Buffer key() {
    return Buffer.buffer(OwnPartitions.SCHEDULE_KEY);
  }

  /** Reads the entry's value, which may be null. Throws {@code CORRUPT_DATA} for what somebody else has written. */
  public static ScheduleState of(Buffer stored) {
    if (stored == null) {
      return NONE;
    }
    try {
      WireReader wire = new WireReader(stored);
      wire.version(VERSION);
      return new ScheduleState(wire.int64(), wire.int64(), wire.nullableText());
    } catch (WireFormatException e) {
      throw ErrorCode.CORRUPT_DATA.failure("the schedule's entry \"state\" cannot be read; delete it", e);
    }
  }

  public Buffer toBuffer() {
    return new WireWriter().int8(VERSION).int64(lastMs).int64(skipped).nullableText(failure).toBuffer();
  }

  public ScheduleState started(long timeMs) {
    return new ScheduleState(timeMs, skipped, null);
  }

  public ScheduleState skippedOnce() {
    return new ScheduleState(lastMs, skipped + 1, failure);
  }

  public ScheduleState failed(String message) {
    return new ScheduleState(lastMs, skipped, StoredTimer.shortened(message));
  }
}
