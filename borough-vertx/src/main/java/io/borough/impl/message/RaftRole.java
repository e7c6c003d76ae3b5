package io.borough.impl.message;

import io.borough.info.ReplicaRole;

/** The part that a replica plays in its Raft group. Sent by name, so that a name keeps its meaning for ever. */
public enum RaftRole {
  LEADER,
  FOLLOWER,
  /** Stands for election. */
  CANDIDATE,
  /** Takes entries but is not named by the group's configuration, so that it has no vote. */
  LEARNER,
  /** The replica has stopped: because of its disk, or because it was removed from its group. */
  CLOSED,
  /** Did not reply, so that its role is not known. */
  UNREACHABLE;

  /** Returns the role as operators see it: all but leaders and learners are followers. */
  public ReplicaRole shown() {
    return switch (this) {
      case LEADER -> ReplicaRole.LEADER;
      case LEARNER -> ReplicaRole.LEARNER;
      case FOLLOWER, CANDIDATE, CLOSED, UNREACHABLE -> ReplicaRole.FOLLOWER;
    };
  }
}
