package io.borough;

import io.vertx.core.buffer.Buffer;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * One item of a {@link ChangeStream}: a change of a partition's entries, or a mark.
 *
 * <p>Applying the items in their order to a copy, each as its {@link Kind} says, keeps the copy equal to the
 * partitions. Timers, messages, tasks and stored replies are no changes. A blob appears as the entries that hold it.
 *
 * @param kind what has happened; later versions may add kinds of marks
 * @param partition the partition's name; null in a mark
 * @param key of a {@link Kind#PUT}, {@link Kind#DELETE} or {@link Kind#EXPIRED}; otherwise null
 * @param value of a {@link Kind#PUT}, unless the options leave values out; otherwise null
 * @param range of a {@link Kind#CLEAR}, cut to the range of the options; otherwise null
 * @param revision of the write, which all its changes share; in a snapshot the entry's revision; 0 in a mark
 * @param time when the write was logged, by the median of the nodes' clocks. It does not always grow, so
 *     order changes by their revisions. Null in a snapshot and in a mark
 * @param expiresAt of a {@link Kind#PUT}, as {@link Entry#expiresAt()}; otherwise null
 * @param requestId the {@linkplain Call#id() id} of the request whose turn has written; null for every other write
 * @param last whether the feed has no further change of the same write. A batch, a transaction and a turn are one write
 *     each, and so are the entries that a shard lets expire at once, which may be of several partitions. True in marks
 *     and in the entries of a snapshot
 */
public record Change(Kind kind, @Nullable String partition, @Nullable Buffer key, @Nullable Buffer value,
    @Nullable KeyRange range, long revision, @Nullable Instant time, @Nullable Instant expiresAt,
    @Nullable String requestId, boolean last) {
  /** What an item of a feed says. */
  public enum Kind {
    /** The key has this value, which may be the same as before. */
    PUT,
    /** The key was deleted. It may have been absent before. */
    DELETE,
    /** All keys of a range were deleted, by a clear or because a blob has expired or was deleted. */
    CLEAR,
    /** The key was deleted because its time to live has ended. */
    EXPIRED,
    /** The partition was dropped: all its keys were deleted. */
    DROPPED,
    /** A mark: the reader discards all that it holds. The present entries follow as puts. */
    SNAPSHOT_BEGIN,
    /** A mark: every entry of the snapshot was delivered. */
    SNAPSHOT_END,
    /** A mark that {@link ChangeOptions#setProgress} asks for: the cursor has moved without a change for this feed. */
    PROGRESS,
    /**
     * A mark that {@link ChangeOptions#setProgress} asks for: everything was delivered that each shard had when it last
     * answered. The cursor may have moved, as for {@link #PROGRESS}.
     */
    CAUGHT_UP
  }

  /** {@return whether this item is a mark, which belongs to no partition} */
  public boolean isMark() {
    return partition == null;
  }
}
