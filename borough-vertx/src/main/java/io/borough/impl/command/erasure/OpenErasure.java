package io.borough.impl.command.erasure;

import io.borough.impl.wire.RecordMessage;

/**
 * An erasure that is not complete, as its shard stores it.
 *
 * @param partition or {@link #FOREIGN}
 * @param drops false when it only purges what the partition has deleted, as for the rows of a view
 * @param revision of the write that began it
 * @param index of that write's log entry
 * @param timeMs the {@code EntryDate} of that entry
 * @param purgeIndex the log index from which the store has no live record with the erased data, so that replicas can
 *     purge its bytes; 0 until a sweep has ended
 */
public record OpenErasure(String partition, boolean drops, long revision, long index, long timeMs, long purgeIndex)
    implements RecordMessage {
  /** The most of each kind in one shard. It decides what entries do: another number needs a feature level. */
  public static final int MAX_OPEN = 1_000;

  /** Stands for all partitions outside the shard's arc. No partition has this name. */
  public static final String FOREIGN = "";

  /** Returns the purge that the last trim of a split opens. That entry takes no revision, so its index is the key. */
  public static OpenErasure afterSplit(long index, long timeMs) {
    return new OpenErasure(FOREIGN, false, -index, index, timeMs, 0);
  }

  public boolean isOfSplit() {
    return partition.equals(FOREIGN);
  }

  /** Returns whether the earlier replies in sessions, which name no partition, must expire before the purge. */
  public boolean awaitsReplies() {
    return drops || isOfSplit();
  }

  public boolean isSwept() {
    return purgeIndex != 0;
  }

  public OpenErasure sweptAt(long entryIndex) {
    return new OpenErasure(partition, drops, revision, index, timeMs, entryIndex);
  }
}
