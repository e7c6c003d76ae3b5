package io.borough;

/** Why an actor gets no more calls: see {@link PartitionActor#deactivate}. */
public enum Deactivation {
  /**
   * The actor had no requests for a minute, had none while the node lacked memory, was the idlest of too many, or only
   * answered reads beside one turn.
   */
  IDLE,
  /** Another node leads the partition's shard, after an election or a hand-over, or this node in another term. */
  LEADERSHIP_LOST,
  /** The activation or a turn has failed, or a turn's writes may not have been applied. */
  FAILED,
  /** The partition was written outside of a turn, so the actor's fields may be stale. */
  WRITTEN_DIRECTLY,
  /** The actors were undeployed, or those of another pattern have got the partition. */
  UNDEPLOYED
}
