package io.borough.impl.command;

import io.borough.impl.wire.RecordMessage;

/**
 * An erasure that is not complete, as its shard stores it.
 *
 * @param drops false when it only purges what the partition has deleted, as for the rows of a view
 * @param revision of the write that began it
 * @param index of that write's log entry
 * @param timeMs of that entry, by the clock of timers
 * @param purgeIndex the log index from which the store has no live record with the erased data, so that replicas can
 *     purge its bytes; 0 until a sweep has ended
 */
public record OpenErasure(String partition, boolean drops, long revision, long index, long timeMs, long purgeIndex)
    implements RecordMessage {
  /** The most of each kind in one shard. It decides what entries do: another number needs a feature level. */
  public static final int MAX_OPEN = 1_000;

  public boolean isSwept() {
    return purgeIndex != 0;
  }

  public OpenErasure sweptAt(long entryIndex) {
    return new OpenErasure(partition, drops, revision, index, timeMs, entryIndex);
  }
}
