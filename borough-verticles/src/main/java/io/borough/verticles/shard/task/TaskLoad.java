package io.borough.verticles.shard.task;

/**
 * The tasks of one name in the shards that one node leads, at one moment. Thread: any.
 *
 * @param running the attempts whose outcomes are not in the log yet, also those of terms that have ended
 * @param waiting the other tasks that need an attempt, be they due or not
 * @param lateMs for how long the oldest of them has been due
 * @param restraint what keeps the node from beginning an attempt, apart from its slots
 * @param heldMs for how much longer a {@code RetryLater} holds the name back
 */
public record TaskLoad(long running, long waiting, long lateMs, Restraint restraint, long heldMs) {
  /** The load of a name without tasks. */
  public static final TaskLoad NONE = new TaskLoad(0, 0, 0, Restraint.NONE, 0);

  /** Why a node begins no attempt of a name. */
  public enum Restraint {
    /** An attempt may begin when a slot is free. */
    NONE,
    /** The node waits for a read of the operators' settings, or of the time of the last attempt. */
    UNKNOWN_SETTING,
    /** An operator has paused the name. */
    PAUSED,
    /** An attempt has failed with {@code RetryLater}. */
    HELD,
    /** The rate has no token. */
    RATE
  }

  TaskLoad plus(long moreWaiting, long otherLateMs) {
    return new TaskLoad(running, waiting + moreWaiting, Math.max(lateMs, otherLateMs), restraint, heldMs);
  }
}
