package io.borough.impl.topology;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** The part of a job's life for which another {@link Job} may have to wait. Pure. */
public enum Activity {
  /** From the request for a backup until the ring has its outcome. */
  WANTED_BACKUP,
  /** From the beginning of an attempt at a backup until its cut is made. Only the coordinator knows of it. */
  BACKUP_CUT,
  /** An attempt at a log backup, also the one that is part of a backup. Only the coordinator knows of it. */
  RUNNING_LOG_BACKUP,
  /** Until the split is committed or abandoned. */
  OPEN_SPLIT,
  /** While a replica is added to a shard or removed from it. */
  MOVE;

  /** Returns the activities that a ring shows, in a set that the caller may add to. */
  public static Set<Activity> in(Ring ring) {
    return in(ring, ring.shards());
  }

  /** Returns the activities that a ring shows, counting only the moves of some shards. */
  public static Set<Activity> in(Ring ring, List<RingShard> shards) {
    Set<Activity> present = EnumSet.noneOf(Activity.class);
    if (ring.backups().isWanted()) {
      present.add(WANTED_BACKUP);
    }
    if (ring.split().isOpen()) {
      present.add(OPEN_SPLIT);
    }
    if (shards.stream().anyMatch(row -> row.move() != null)) {
      present.add(MOVE);
    }
    return present;
  }

  /** Returns the clause with which the refusal of a job for a shard names this activity. */
  public String clause(Ring ring) {
    return switch (this) {
      case WANTED_BACKUP, BACKUP_CUT -> "a backup runs";
      case RUNNING_LOG_BACKUP -> "a log backup runs";
      case OPEN_SPLIT -> "shard " + ring.split().parent() + " is being split";
      case MOVE -> "one of its replicas moves";
    };
  }
}
