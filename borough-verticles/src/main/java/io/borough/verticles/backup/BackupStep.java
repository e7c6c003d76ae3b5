package io.borough.verticles.backup;

import io.borough.impl.topology.Activity;
import io.borough.impl.topology.Job;
import io.borough.impl.topology.Ring;
import java.util.Set;

/**
 * A leader's next step towards a backup, or its reason to wait. No step depends on a remembered one, so that the leader
 * may crash between any two.
 */
enum BackupStep {
  /** Waits for another {@link Job}. */
  EXCLUDED,
  /** Waits for the schedule or for a request. */
  NOT_DUE,
  /** Notes in the ring that a backup is wanted, because the schedule or the chain of log backups needs one. */
  WANT,
  /** Makes one attempt at the backup that the ring wants. */
  ATTEMPT;

  /**
   * Returns the next step.
   *
   * @param everyMs the time between backups; 0 for no schedule
   * @param logEveryMs the same for log backups
   */
  static BackupStep of(Ring ring, Set<Activity> present, long everyMs, long logEveryMs, long nowMs) {
    if (Job.BACKUP.obstacle(present) != null) {
      return EXCLUDED;
    } else if (ring.backups().isWanted()) {
      return ATTEMPT;
    }
    return BackupSchedule.isDue(ring.backups(), everyMs, nowMs) || BackupSchedule.isBaseDue(ring, logEveryMs, nowMs)
        ? WANT : NOT_DUE;
  }
}
