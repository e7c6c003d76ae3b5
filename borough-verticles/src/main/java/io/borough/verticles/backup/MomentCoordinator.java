package io.borough.verticles.backup;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.impl.message.backup.BackupMessages.BeginMoment;
import io.borough.impl.message.backup.BackupMessages.EndMoment;
import io.borough.impl.message.backup.BackupMessages.MomentMade;
import io.borough.impl.message.backup.BackupMessages.MomentRequest;
import io.borough.impl.probe.Probes;
import io.borough.impl.topology.Activity;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingBackups;
import io.borough.impl.topology.RingBackups.Outcome;
import io.borough.impl.topology.RingMoments;
import io.borough.impl.topology.RingShard;
import io.borough.impl.transport.Inbound;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Moment;
import io.borough.verticles.backup.store.MomentId;
import io.borough.verticles.chore.Chore;
import io.borough.verticles.logging.EscapingLogger;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Takes the {@link LogBackupStep}s during one {@link Leadership}, and makes the log backup at the cut of each backup.
 * When a log backup cannot continue the chain, the coordinator ends the chain in the ring. That makes a backup due,
 * whose own log backup begins the next chain.
 *
 * <p>Thread: the event loop. The target is called on the host's worker for logs. Bound: one attempt at a time.
 *
 * @see "docs/internals/log-backups.md"
 */
final class MomentCoordinator {
  private static final Logger LOG = EscapingLogger.of(MomentCoordinator.class);
  private static final int MAX_WAITING = 1_024;
  private static final long REPLY_MS = 1_000; // a request fails that long before its caller gives up

  private final BackupHost host;
  private final Leadership leadership;
  private final BackupTarget target;
  private final BackupWorker worker;
  private final Chore chore;
  private final Map<NodeId, Integer> failures = new HashMap<>(); // of each node, since the last log backup ended
  private final List<Inbound<MomentRequest>> waiting = new ArrayList<>(); // for the next attempt to begin
  private final List<Inbound<MomentRequest>> served = new ArrayList<>(); // for an attempt to succeed
  private Future<Ring> ofBackup = Future.succeededFuture(); // the last log backup that was part of a backup
  private MomentId last; // the last log backup that this coordinator has written; null for none
  private NodeUploads uploads; // of the last attempt; null for none
  private List<RingShard> rows; // when the last log backup that has ended began, or else when the leadership began
  private int attempts; // that have failed since the last log backup ended, other than by a split

  MomentCoordinator(BackupHost host, Leadership leadership) {
    this.host = host;
    this.leadership = leadership;
    this.target = host.target();
    this.worker = host.logWorker();
    this.rows = host.ring().shards();
    this.chore =
        new Chore(host.messenger().ticker(), step -> step.failed() ? BackupSchedule.AGAIN.delayMs(attempts) : 0);
  }

  boolean isRunning() {
    return chore.isRunning() || !ofBackup.isComplete();
  }

  /** Answers a request when a log backup that begins after it can be restored. */
  void want(Inbound<MomentRequest> inbound) {
    if (waiting.size() + served.size() >= Probes.limit("the requests for a moment", MAX_WAITING, 2)) {
      inbound.fail(ErrorCode.OVERLOADED.failure(MAX_WAITING + " requests wait for a backup of the log"));
    } else {
      waiting.add(inbound);
    }
    leadership.poll();
  }

  /** Fails the requests that are about to expire. Begins the next step, unless one is running or has just failed. */
  void poll(Ring ring, Set<Activity> present) {
    boolean hasBase = ring.moments().hasBase(ring.backups());
    refuse(request -> request.expiresWithin(REPLY_MS), () -> ErrorCode.BACKUP_FAILED.failure(hasBase
        ? "the backup of the log has not ended in time, and goes on" : "the log still waits for a full backup"));
    long nowMs = host.setup().clock().wallMs();
    boolean isRequested = !waiting.isEmpty() || !served.isEmpty();
    LogBackupStep step = LogBackupStep.of(ring, present, isRequested, rows, host.logEveryMs(), nowMs);
    if (step == LogBackupStep.REFUSE) {
      chore.run(() -> refuseWithoutBase(ring.backups()));
    } else if (step == LogBackupStep.ATTEMPT) {
      chore.run(() -> attempt(hasBase, nowMs));
    }
  }

  private Future<Void> refuseWithoutBase(RingBackups backups) {
    refuse(request -> true, () ->
        ErrorCode.BACKUP_FAILED.failure("the log needs a full backup, which has failed: " + backups.ended().failure()));
    return Future.succeededFuture();
  }

  /** An attempt serves the requests that came before it, provided that the chain has a base to restore it from. */
  private Future<Void> attempt(boolean hasBase, long nowMs) {
    if (hasBase) {
      served.addAll(waiting);
      waiting.clear();
    }
    return leadership.changeRing(new BeginMoment()).onFailure(refused -> attempts++)
        .compose(begun -> begun.moments().hasChain()
            ? make(begun, nowMs).recover(cause -> failed(begun, Failures.of(cause))) : awaitBackup());
  }

  /** The ring has ended the chain because of a split below level 12, which makes a backup due. That is no failure. */
  private Future<Void> awaitBackup() {
    LOG.info("The cluster has a new shard, so the backup of the log begins anew with a full backup");
    attempts = 0;
    return Future.succeededFuture();
  }

  /** Checks the shards' majorities and the target first, so that no message is held for an attempt that must fail. */
  private Future<Void> make(Ring ring, long nowMs) {
    ClusterCut cut = new ClusterCut(host.router(), host.messenger().ticker(), ring);
    assert ofBackup.isComplete() || broken("a log backup begins during that of a backup");
    MomentAttempt attempt = begin(cut);
    for (RingShard shard : cut.shards()) {
      if (2 * shard.replicas().stream().filter(node -> host.nodes().byNodeId(node) != null).count()
          <= shard.replicas().size() && shard.move() == null) {
        return Future.failedFuture(ErrorCode.NO_QUORUM.failure("shard " + shard.shard() + " has no live majority"));
      }
    }
    boolean awaitsReplicas = RingMoments.crossesSplits(ring) && attempts + 1 < BackupSchedule.maxAttempts();
    return complete(ring, nowMs, previous(ring).compose(previous -> leadership.unlessEnded(() ->
        cut.make(ClusterCut.Checkpoints.NONE)
            .compose(made -> attempt.after(previous, !served.isEmpty(), awaitsReplicas)))))
        .map(ended -> {
          if (ended.moments().hasBase(ended.backups())) {
            assert last.number() == ring.lastAttempt() || broken("requests are answered with the earlier " + last);
            served.forEach(request -> request.reply(new MomentMade(last.untilMs())));
            served.clear();
          }
          return null;
        });
  }

  /**
   * Makes the log backup of a backup's finished cut. If the entries cannot be uploaded, the backup's attempt fails too.
   * But after a gap, and in the backup's last attempt, a new chain begins instead, so that the backup can succeed.
   *
   * @param files the upload of the backup's checkpoints: the last attempt gives up no chain unless it succeeds
   */
  Future<Ring> ofBackup(ClusterCut cut, long timeMs, Future<?> files) {
    Ring ring = cut.ring();
    if (host.logEveryMs() == 0) {
      return Future.succeededFuture();
    }
    assert !isRunning() || broken("the log backup of a backup begins during another log backup");
    MomentAttempt attempt = begin(cut);
    Future<Moment> continued =
        previous(ring).compose(previous -> attempt.after(previous, true, RingMoments.crossesSplits(ring)));
    ofBackup = complete(ring, timeMs, continued.recover(cause -> {
      if (MomentAttempt.isGap(cause)) {
        return Future.succeededFuture(beginAnew(ring, attempt, cause));
      }
      return ring.backups().attempts() < BackupSchedule.maxAttempts() ? Future.failedFuture(cause)
          : files.map(uploaded -> beginAnew(ring, attempt, cause));
    }));
    return ofBackup;
  }

  private static Moment beginAnew(Ring ring, MomentAttempt attempt, Throwable cause) {
    if (ring.moments().hasChain()) {
      logGap(Failures.messageOf(cause));
    }
    return attempt.first();
  }

  private MomentAttempt begin(ClusterCut cut) {
    BackupId id = BackupId.of(cut.ring().clusterId(), cut.ring().lastAttempt());
    uploads = new NodeUploads(host, id, true, failures);
    return new MomentAttempt(host.router().routes(), cut, uploads);
  }

  /**
   * Returns the log backup to continue, or fails with {@code COMPACTED}. If this coordinator has written the one of the
   * preceding number, it reads only that manifest. Otherwise another attempt lies between, and it lists the target.
   */
  private Future<Moment> previous(Ring ring) {
    BackupId id = uploads.id();
    MomentId known = last != null && last.number() == id.number() - 1 ? last : null;
    return worker.ask(target, () -> {
      Moment found = known == null ? null : target.log().intactMoment(known);
      if (found == null && (!ring.moments().hasBase(ring.backups()) || target.log().chain(id).isWhole())) {
        found = target.log().newest(id);
      }
      if (found == null || found.number() < ring.moments().first() || found.number() >= id.number()) {
        throw ErrorCode.COMPACTED.failure(target + " has no intact log that the cluster can continue");
      }
      return found;
    });
  }

  /** Writes the manifest, and then notes in the ring up to which entry the replicas need not keep their logs. */
  private Future<Ring> complete(Ring ring, long timeMs, Future<Moment> uploaded) {
    NodeUploads own = uploads;
    return uploaded.compose(moment -> worker.ask(target, () -> {
      assert moment.number() == ring.lastAttempt() && moment.cuts().size() == ring.shards().size() - 1
          && (moment.previous() == 0 ? moment.number() == ring.backups().begun()
              : ring.moments().first() <= moment.previous() && moment.previous() < moment.number())
          || broken("log backup " + moment.id() + " does not continue the chain of " + ring);
      target.log().complete(moment);
      return moment;
    })).andThen(written -> {
      own.end();
      if (written.failed() && own.hasUploads()) {
        worker.run(() -> target.log().discard(own.id())); // what stays is pruned after the next backup
      }
    }).compose(moment -> {
      last = moment.id();
      return end(ring, new EndMoment(Outcome.complete(moment.number(), timeMs),
          moment.previous() == 0 ? moment.number() : ring.moments().first(),
          moment.cuts().stream().map(cut -> RingMoments.LogPosition.of(ring, cut.shard(), cut.index())).toList()));
    });
  }

  /**
   * Fails if the attempt is to be repeated, and otherwise notes the failure in the ring. That ends the chain if no
   * replica has the entries, or if the last attempt has found them damaged.
   */
  private Future<Void> failed(Ring ring, BoroughException failure) {
    String why = Failures.messageOf(failure);
    boolean metSplit = host.ring().split().number() > ring.split().number();
    if (!metSplit) { // each split interrupts at most one attempt, so those need no bound of their own
      attempts++;
    }
    if (metSplit || !MomentAttempt.isGap(failure) && BackupSchedule.mayRepeat(failure, attempts)) {
      LOG.debug("Moment {} was interrupted, and begins again: {}", ring.lastAttempt(), why);
      return Future.failedFuture(failure);
    }
    boolean isGap = MomentAttempt.isGap(failure) || failure.code() == ErrorCode.CORRUPT_DATA;
    BoroughException lasting = ErrorCode.BACKUP_FAILED.failure(why);
    return end(ring, new EndMoment(Outcome.failed(ring.lastAttempt(), host.setup().clock().wallMs(), lasting),
        isGap ? ring.lastAttempt() + 1 : ring.moments().first(), List.of())).map(ended -> {
          if (isGap) {
            logGap(why);
          } else {
            Probes.reached("a moment fails for good");
            LOG.error("The backup of the log has failed: {}", why);
            served.forEach(request -> request.fail(lasting));
            served.clear();
          }
          return null;
        });
  }

  private static void logGap(String why) {
    LOG.warn("The backup of the log has a gap, and begins anew with a full backup: {}", why);
  }

  private Future<Ring> end(Ring begun, EndMoment end) {
    return leadership.changeRing(end).andThen(ended -> {
      attempts = 0;
      failures.clear();
      rows = begun.shards();
    });
  }

  private void refuse(Predicate<Inbound<MomentRequest>> which, Supplier<BoroughException> failure) {
    for (List<Inbound<MomentRequest>> requests : List.of(waiting, served)) {
      List<Inbound<MomentRequest>> refused = requests.stream().filter(which).toList();
      requests.removeAll(refused);
      refused.forEach(request -> request.fail(failure.get()));
    }
  }

  /** Abandons the attempt, and sends the callers to the node that leads the system shard. */
  void abandon() {
    if (uploads != null) {
      uploads.end();
    }
    refuse(request -> true, host.setup()::notLeading);
  }
}
