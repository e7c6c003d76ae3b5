package io.borough.verticles.shard.split;

import io.borough.impl.topology.Arc;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.statemachine.Untrimmed;

/**
 * A leader's next step towards the arc that the ring gives its shard. No step depends on a remembered one, so that any
 * node may crash between any two.
 */
enum SplitStep {
  NONE,
  /** Logs the split, by which each replica keeps the lower half of its arc and makes a seed. Then ends the term. */
  NARROW,
  /** Ends the term in which the split was logged, and with it the actors and what they hold in memory. */
  END_TERM,
  /** Has the replicas prepare their seeds, and tells the ring the outcome. */
  DECIDE,
  /** Takes the whole arc back after a split that was abandoned. */
  WIDEN,
  /** Removes some records of the other half. */
  TRIM;

  /**
   * Returns the next step.
   *
   * @param ring has the shard, and may be an old copy
   * @param held the store's arc
   * @param untrimmed the store's state of a split, or null
   * @param term the leader's
   */
  static SplitStep of(Ring ring, ShardId shard, Arc held, Untrimmed untrimmed, long term) {
    RingSplit split = ring.split();
    if (untrimmed != null && untrimmed.decided()) {
      return TRIM;
    } else if (untrimmed != null && split.isOpen(untrimmed.number())) {
      return term > untrimmed.term() ? DECIDE : END_TERM;
    }
    Arc wanted = ring.arcOf(shard);
    boolean isNewer = wanted.epoch() > held.epoch();
    if (untrimmed != null) {
      return !isNewer ? NONE : wanted.spans(untrimmed.first(), untrimmed.last()) ? WIDEN : TRIM;
    } else if (!wanted.spans(held.first(), held.last())) {
      return isNewer && wanted.liesWithin(held.first(), held.last()) ? TRIM : NONE;
    }
    return split.isOpen() && split.parent().equals(shard) && split.number() > held.epoch() ? NARROW : NONE;
  }
}
