package io.borough.verticles.erasure;

import io.borough.impl.topology.Arc;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import java.util.List;

/**
 * The arc outside of which no shard's files have bytes of one shard's partitions. A split does not change the stored
 * search arc, so that of each half covers both halves. Pure.
 *
 * @param ring null until the node has one; then only {@link #mayShrink} may be called
 * @param stored the store's search arc, or null
 * @see "docs/internals/erasures.md"
 */
record SearchArc(Ring ring, ShardId shard, Arc stored) {
  /** Returns the arc whose shards an erasure must ask. */
  Arc arc() {
    if (isKnown()) {
      return stored;
    }
    return ring.split().equals(RingSplit.NONE) && !ring.mayBeRestored() ? ring.arcOf(shard)
        : new Arc(0, -1, ring.epoch(), List.of(), List.of());
  }

  /** Returns whether the leader should log the shard's own arc when a search finds nothing. */
  boolean mayShrink() {
    Arc own = ring == null || shard.isSystem() ? null : ring.arcOf(shard);
    return own != null && !(isKnown() && own.covers(stored));
  }

  /** Returns how many shards a search asks. */
  long shardCount() {
    Arc arc = arc();
    return ring.shards().stream()
        .filter(row -> !row.shard().isSystem() && Long.compareUnsigned(arc.first(), row.arcStart()) <= 0
            && Long.compareUnsigned(row.arcStart(), arc.last()) <= 0).count();
  }

  /**
   * A restore or a recovery may give any shard older files, so the stored arc does not outlast their leap of the epoch.
   * The leap may begin at a ring that is somewhat older than the stored arc, so half a leap counts too.
   */
  private boolean isKnown() {
    return stored != null && ring.epoch() - stored.epoch() < Ring.EPOCH_LEAP / 2;
  }
}
