package io.borough.verticles.backup;

import io.borough.impl.message.RingMessages.RingReply;
import io.borough.impl.topology.Activity;
import io.borough.impl.topology.Ring;
import io.borough.impl.wire.WireMessage;
import io.vertx.core.Future;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The time in which this node leads the system shard. It owns both coordinators, whose state ends with it.
 *
 * <p>An attempt may still be under way when its leadership has ended and the next one has begun on this node. That
 * attempt begins no cut, asks no node to upload, and does not change the ring. It may finish a cut, write its manifest
 * and delete files, as a deposed leader on another node may, and the numbers of attempts make that safe. The two
 * leaderships share only the {@link BackupHost}.
 *
 * <p>Thread: the event loop.
 */
final class Leadership {
  private static final long RING_MS = 5_000;

  private final BackupHost host;
  private final MomentCoordinator logBackups;
  private final BackupCoordinator backups;
  private boolean ended;

  Leadership(BackupHost host) {
    this.host = host;
    this.logBackups = new MomentCoordinator(host, this);
    this.backups = new BackupCoordinator(host, this);
  }

  BackupCoordinator backups() {
    return backups;
  }

  MomentCoordinator logBackups() {
    return logBackups;
  }

  boolean lasts() {
    return !ended && host.leads();
  }

  /** Takes the steps that are due. A backup goes first, since its cut serves a log backup too. */
  void poll() {
    Ring ring = host.ring();
    if (lasts()) {
      backups.poll(ring, activities(ring));
      logBackups.poll(ring, activities(ring));
    }
  }

  private Set<Activity> activities(Ring ring) {
    Set<Activity> present = Activity.in(ring);
    if (backups.isBeforeCut()) {
      present.add(Activity.BACKUP_CUT);
    }
    if (logBackups.isRunning()) {
      present.add(Activity.RUNNING_LOG_BACKUP);
    }
    return present;
  }

  /** Begins some work, or fails with {@code NOT_LEADER} if this leadership has ended. */
  <T> Future<T> unlessEnded(Supplier<Future<T>> work) {
    return ended ? Future.failedFuture(host.setup().notLeading()) : work.get();
  }

  /** Has this node's ring verticle write a change, and returns the ring that results. */
  Future<Ring> changeRing(WireMessage change) {
    return unlessEnded(() ->
        host.messenger().<RingReply>request(host.messenger().busId(), change, RING_MS).map(RingReply::ring));
  }

  /** Abandons the uploads, and sends the callers that wait to the next leader. */
  void end() {
    ended = true;
    backups.abandon();
    logBackups.abandon();
  }
}
