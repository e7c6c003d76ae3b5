package io.borough.impl.topology;

/**
 * Whether new runs of workflows get the keys of level 13 in place of keys by name. A restored cluster starts the runs
 * again that its backup lacks, and a provider recognizes their steps only by the keys that they had before.
 *
 * <p>Below level 15, a cluster that was founded below level 14 gives those keys. So does a cluster that is restored
 * from its backup, until it has caught up and taken a backup of its own. The ring stores the ordinal. Pure.
 */
public enum FormerKeys {
  /** From level 15 on, new runs have keys by name. */
  NONE,
  /** No backup has ended since the restored cluster was resumed, so the next scheduled one may come too early. */
  KEPT,
  /** The next scheduled backup follows one of the resumed cluster, which has had that interval to catch up. */
  KEPT_UNTIL_NEXT_BACKUP,
  /**
   * The wanted backup is the first with keys by name. New runs have them already, because each run that begins after
   * the backup's cut must have the keys that a restore of this backup gives.
   */
  ENDING;

  public boolean areKept() {
    return this == KEPT || this == KEPT_UNTIL_NEXT_BACKUP;
  }

  /** Returns whether a ring's cluster gives them. */
  public static boolean areGiven(Ring ring) {
    return areGiven(ring.clusterId(), ring.featureLevel(), ring.formerKeys().areKept());
  }

  /** Returns whether a cluster gave them when its ring had this level, and {@link #areKept kept} them or not. */
  public static boolean areGiven(String clusterId, int level, boolean areKept) {
    return level < FeatureLevel.LEVEL_15 ? ClusterIds.foundingLevelOf(clusterId) < FeatureLevel.LEVEL_14 : areKept;
  }

  /**
   * Returns the state with which a ring of level 14 rises. An earlier release may just have restored its cluster.
   *
   * @param hasTarget whether backups have a target. Without one, no backup would ever end the former keys
   */
  public static FormerKeys atRise(Ring ring, boolean hasTarget) {
    boolean isRestored =
        ring.backups().resting() || hasTarget && ring.mayBeRestored() && ring.backups().complete().number() == 0;
    return isRestored && areGiven(ring) ? KEPT : NONE;
  }

  /** Returns the next ring, which wants a backup. A cluster that rests has not begun to catch up. */
  public static Ring wantBackup(Ring ring, boolean isRequested) {
    FormerKeys now = ring.formerKeys();
    boolean ends = !ring.backups().resting() && (now == KEPT_UNTIL_NEXT_BACKUP || now == KEPT && isRequested);
    return ring.withBackups(ring.backups().want()).withFormerKeys(ends ? ENDING : now);
  }

  /** Returns the next ring, in which the last attempt has ended. Fails as {@link RingBackups#end} does. */
  public static Ring endBackup(Ring ring, RingBackups.Outcome outcome) {
    RingBackups backups = ring.backups().end(outcome);
    FormerKeys next = switch (ring.formerKeys()) {
      case KEPT -> backups.resting() || outcome.hasFailed() ? KEPT : KEPT_UNTIL_NEXT_BACKUP;
      case ENDING -> backups.isWanted() ? ENDING : outcome.hasFailed() ? KEPT : NONE;
      case NONE, KEPT_UNTIL_NEXT_BACKUP -> ring.formerKeys();
    };
    return ring.withBackups(backups).withFormerKeys(next);
  }
}
