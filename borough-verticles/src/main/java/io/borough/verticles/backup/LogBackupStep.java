package io.borough.verticles.backup;

import io.borough.impl.topology.Activity;
import io.borough.impl.topology.Job;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingShard;
import java.util.List;
import java.util.Set;

/** A leader's next step towards a log backup, or its reason to wait. The leader may crash between any two steps. */
enum LogBackupStep {
  /** The cluster does not back up its log. */
  OFF,
  /** Waits for another {@link Job}. */
  EXCLUDED,
  /** Waits for a backup, which will be the base of the chain. */
  NO_BASE,
  /** Waits for the schedule, for a request or for a move. */
  NOT_DUE,
  /** Fails the requests, because the chain has no base and the backup that was to become one has failed. */
  REFUSE,
  /** Makes one attempt at a log backup. */
  ATTEMPT;

  /**
   * Returns the next step.
   *
   * @param isRequested whether a caller waits for a log backup
   * @param before the shards as they were at the last log backup
   * @param everyMs the time between log backups; 0 for none
   */
  static LogBackupStep of(Ring ring, Set<Activity> present, boolean isRequested, List<RingShard> before, long everyMs,
      long nowMs) {
    if (everyMs == 0) {
      return OFF;
    } else if (Job.LOG_BACKUP.obstacle(present) != null) {
      return EXCLUDED;
    }
    boolean isDue = BackupSchedule.isLogBackupDue(ring.moments(), everyMs, nowMs);
    if (ring.moments().hasBase(ring.backups())) {
      boolean isMovingAway = before.stream().anyMatch(row -> BackupSchedule.isMovingAway(row, ring.shard(row.shard())));
      return isDue || isRequested || isMovingAway || BackupSchedule.isAwaitedByMoves(ring, nowMs) ? ATTEMPT : NOT_DUE;
    }
    boolean isBaseComing = ring.backups().isWanted() || BackupSchedule.isBaseDue(ring, everyMs, nowMs);
    if (isRequested && !isBaseComing) {
      return REFUSE;
    }
    return isDue ? ATTEMPT : NO_BASE; // a chain grows while its first backup still uploads
  }
}
