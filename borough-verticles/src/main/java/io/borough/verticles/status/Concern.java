package io.borough.verticles.status;

import java.util.List;

/**
 * Something that needs an operator.
 *
 * @param message says what is wrong and what to do, and names no partition
 * @param nodeId the node that it is about, or null
 * @param shards the shards that it is about; may be empty
 * @param partitions a few of the partitions that it is about, which not every client may see; may be empty
 */
public record Concern(Kind kind, boolean critical, String message, String nodeId, List<Integer> shards,
    List<String> partitions) {

  /** The kinds, in the order of their urgency. Clients get their names. */
  public enum Kind {
    NO_MAJORITY, NO_LEADER, ADDRESS, LINK, NODE_DOWN, NO_TURNS, COPIES, DISK, CERTIFICATE, REPLICA, RESTING, BACKUP,
    VERSION, MIGRATION, BLOCKED_RUN, DEAD_LETTER, STUCK_MESSAGE, STUCK_TIMER, STUCK_TASK, STUCK_VIEW, UNKEPT_VIEW,
    LOST_SENDS, CONFLICTS, CLOCK, OVERLOAD, LATE_TIMER, BACKLOG, LAGGING_VIEW, HELD_THREAD, BUSY_THREAD, LONG_TURN,
    SPLIT, TASK_LIMIT
  }
}
