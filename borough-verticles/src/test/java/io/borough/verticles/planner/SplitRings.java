package io.borough.verticles.planner;

import io.borough.impl.topology.Arc;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import java.util.UUID;

/** Splits in a cluster that is only its ring. */
final class SplitRings {
  private SplitRings() {}

  static Ring begun(Ring ring, ShardId shard) {
    Arc arc = ring.arcOf(shard);
    return ring.withSplit(new RingSplit(ring.epoch() + 1, shard, arc.first() + (arc.last() - arc.first() >>> 1) + 1,
        ShardId.of(ring.shards().size()), UUID.randomUUID(), RingSplit.State.OPEN, ""));
  }

  static Ring split(Ring ring, ShardId shard) {
    Ring open = begun(ring, shard);
    return open.withSplit(open.split().ended(""));
  }

  /** Returns a shard's part of the circle, 0 to 1. */
  static double share(Ring ring, ShardId shard) {
    Arc arc = ring.arcOf(shard);
    return (arc.last() - arc.first() >>> 1) / 0x1p63;
  }
}
