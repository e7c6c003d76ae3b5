package io.borough.impl.topology;

import java.util.List;
import java.util.Set;

/**
 * The cluster's jobs, each with the {@link Activity activities} that it waits for. These constants are the only table
 * of exclusions: the code that begins a job asks them. Pure.
 *
 * @see "docs/internals/backups.md"
 */
public enum Job {
  /**
   * A cut during a split could not tell whether the parent still has its upper half. A second cut would replace the
   * hold of the first one, and the ring accepts an outcome only from the latest attempt.
   */
  BACKUP(Activity.OPEN_SPLIT, Activity.RUNNING_LOG_BACKUP),
  /** Waits for the same reasons as a backup, and goes on while a backup uploads its checkpoints. */
  LOG_BACKUP(Activity.OPEN_SPLIT, Activity.BACKUP_CUT, Activity.RUNNING_LOG_BACKUP),
  /** The ring has room for one split. The split needs fixed replicas, and would interrupt the cut of a backup. */
  SPLIT(Activity.OPEN_SPLIT, Activity.MOVE, Activity.WANTED_BACKUP),
  /** A split is abandoned if the replicas of its shard change. */
  MOVE(Activity.OPEN_SPLIT),
  /** Begins at any time. Only its completion waits, for a split or a move that may copy the erased bytes. */
  ERASURE(Activity.OPEN_SPLIT, Activity.MOVE);

  private final List<Activity> awaited;

  Job(Activity... awaited) {
    this.awaited = List.of(awaited);
  }

  public boolean waitsFor(Activity activity) {
    return awaited.contains(activity);
  }

  /** Returns the first of the present activities that this job waits for, or null when the job may go ahead. */
  public Activity obstacle(Set<Activity> present) {
    return awaited.stream().filter(present::contains).findFirst().orElse(null);
  }
}
