package io.borough.verticles.backup;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.RejectedException;
import io.borough.impl.async.Backoff;
import io.borough.impl.probe.Probes;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingBackups;
import io.borough.impl.topology.RingMoments;
import io.borough.impl.topology.RingShard;

/** Decides when a backup or a log backup is due, and whether a failed attempt is repeated. Pure. */
final class BackupSchedule {
  /** How many attempts a wanted backup gets, including those that other coordinators have begun. */
  private static final int MAX_ATTEMPTS = 8;
  static final Backoff AGAIN = new Backoff(250, 8_000);

  private static final long RETRY_MS = 300_000; // after a scheduled backup has failed
  private static final long MOVE_RETRY_MS = 5_000;

  private BackupSchedule() {}

  static int maxAttempts() {
    return Probes.limit("the attempts at a backup", MAX_ATTEMPTS, 3);
  }

  /**
   * Returns whether the schedule wants a backup.
   *
   * @param everyMs 0 for no schedule
   */
  static boolean isDue(RingBackups backups, long everyMs, long nowMs) {
    return mayBegin(backups, everyMs, nowMs) && isOlder(backups.complete(), everyMs, nowMs);
  }

  /** Returns whether a backup is due because the chain has no base. The interval is that of log backups, or 0. */
  static boolean isBaseDue(Ring ring, long everyMs, long nowMs) {
    return mayBegin(ring.backups(), everyMs, nowMs) && !ring.moments().hasBase(ring.backups());
  }

  static boolean isLogBackupDue(RingMoments moments, long everyMs, long nowMs) {
    return moments.hasChain()
        && isOlder(moments.ended(), moments.ended().hasFailed() ? Math.min(everyMs, RETRY_MS) : everyMs, nowMs);
  }

  /**
   * Returns whether moves have left a shard at most one of the replicas that it had at the last log backup. New
   * replicas begin with a snapshot, so after one more move no replica would have the entries since that log backup.
   */
  static boolean isMovingAway(RingShard before, RingShard now) {
    long left = now == null ? 0 : before.replicas().stream().filter(now.replicas()::contains).count();
    return left <= 1 && left < before.replicas().size();
  }

  /** Returns whether a log backup is due because moves wait for it. A failed one is repeated after a pause. */
  static boolean isAwaitedByMoves(Ring ring, long nowMs) {
    RingBackups.Outcome ended = ring.moments().ended();
    return (!ended.hasFailed() || isOlder(ended, MOVE_RETRY_MS, nowMs)) && !RingMoments.atRisk(ring).isEmpty();
  }

  private static boolean mayBegin(RingBackups backups, long everyMs, long nowMs) {
    return everyMs > 0 && !backups.isWanted()
        && (!backups.ended().hasFailed() || isOlder(backups.ended(), Math.min(everyMs, RETRY_MS), nowMs));
  }

  /** A time far in the future was noted by a wrong clock, and must not keep backups from being made. */
  private static boolean isOlder(RingBackups.Outcome outcome, long ageMs, long nowMs) {
    return outcome.number() == 0 || Math.abs(nowMs - outcome.timeMs()) >= ageMs;
  }

  /** Returns whether another attempt, perhaps with other replicas, may succeed where one has failed. */
  static boolean mayRepeat(BoroughException failure, int attempts) {
    return attempts < maxAttempts() && failure.code() != ErrorCode.BACKUP_FAILED
        && !(failure instanceof RejectedException);
  }
}
