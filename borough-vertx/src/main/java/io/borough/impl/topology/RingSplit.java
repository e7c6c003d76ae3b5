package io.borough.impl.topology;

import io.borough.impl.wire.RecordMessage;
import java.util.UUID;

/**
 * The last split that the ring has begun. A ring has one open split at a time. The lower half of the parent's arc keeps
 * its group, and the upper half becomes the child, with a new group on the same nodes.
 *
 * @param number the epoch of the ring that has begun it; 0 before the first split
 * @param point the first point of the child's arc, unsigned
 * @param groupId of the child
 * @param failure why the split was abandoned; otherwise empty
 * @see "docs/internals/splits.md"
 */
public record RingSplit(long number, ShardId parent, long point, ShardId child, UUID groupId, State state,
    String failure) implements RecordMessage {
  /** The state of a cluster that has never begun a split. */
  public static final RingSplit NONE =
      new RingSplit(0, ShardId.SYSTEM, 0, ShardId.SYSTEM, new UUID(0, 0), State.ABANDONED, "");

  /** How far a split has come. The names are part of the format. */
  public enum State {
    /** The child has no row yet, and the ring gives the whole arc to the parent. */
    OPEN,
    /** The child has its row. Both shards may still have to remove the other's records. */
    COMMITTED,
    /** The parent keeps its whole arc. */
    ABANDONED
  }

  public boolean isOpen() {
    return state == State.OPEN;
  }

  /** Returns whether this is the open split of that number. */
  public boolean isOpen(long ofNumber) {
    return isOpen() && number == ofNumber;
  }

  /** Returns this split as committed, or with a failure that is not empty as abandoned. */
  public RingSplit ended(String why) {
    return new RingSplit(number, parent, point, child, groupId, why.isEmpty() ? State.COMMITTED : State.ABANDONED, why);
  }
}
