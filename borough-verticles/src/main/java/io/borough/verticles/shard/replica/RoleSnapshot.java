package io.borough.verticles.shard.replica;

import io.borough.impl.message.RaftRole;

/**
 * A replica's role, term and leader at one moment.
 *
 * @param role {@code LEADER}, {@code CANDIDATE} or {@code FOLLOWER}; {@code LEARNER} before the replica has a role
 * @param ready whether the replica leads and has applied an entry of its term, and so everything committed before
 * @param leader the leader's peer id as this replica knows it, or null
 */
public record RoleSnapshot(RaftRole role, boolean ready, long term, String leader) {
  /** Returns whether the replica leads, though it may not be ready. */
  public boolean leads() {
    return role == RaftRole.LEADER;
  }
}
