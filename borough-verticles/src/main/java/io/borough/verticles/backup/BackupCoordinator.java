package io.borough.verticles.backup;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import io.borough.error.RejectedException;
import io.borough.error.StorageException;
import io.borough.impl.async.Deadline;
import io.borough.impl.client.routing.RequestRouter;
import io.borough.impl.membership.LiveNodes;
import io.borough.impl.message.BackupMessages.BackupState;
import io.borough.impl.message.BackupMessages.BeginBackup;
import io.borough.impl.message.BackupMessages.EndBackup;
import io.borough.impl.message.BackupMessages.EndCleanup;
import io.borough.impl.message.BackupMessages.MomentRequest;
import io.borough.impl.message.BackupMessages.WantBackup;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.RingMessages.RingReply;
import io.borough.impl.probe.Probes;
import io.borough.impl.topology.Feature;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingBackups;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.Messenger;
import io.borough.impl.wire.WireMessage;
import io.borough.info.BackupInfo;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Manifest;
import io.borough.verticles.logging.EscapingLogger;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Makes the backups that the ring wants, while this node leads the system shard. The ring has all that another node
 * needs to take over: that node begins a new attempt, which shares the files that have arrived.
 *
 * <p>Thread: the event loop. The target is asked by one thread of its own.
 */
final class BackupCoordinator {
  private static final Logger LOG = EscapingLogger.of(BackupCoordinator.class);
  private static final long RING_MS = 5_000;

  private final Vertx vertx;
  private final Messenger messenger;
  private final RequestRouter router;
  private final LiveNodes nodes;
  private final BackupTarget target;
  private final BackupVerticle.Setup setup;
  private final BackupWorker worker;
  private final Map<NodeId, Integer> failures = new HashMap<>(); // of the attempts at the wanted backup
  private final MomentCoordinator moments;
  private NodeUploads attempt; // null for none
  private Future<Void> ending = Future.succeededFuture(); // of the last attempt: its outcome and its cleanup
  private boolean busy;
  private boolean cutting; // from the beginning of an attempt until its cut is made
  private Deadline pause; // before the next attempt; null for none

  /** Creates a coordinator; the target is null when this node has none. */
  BackupCoordinator(Vertx vertx, Messenger messenger, RequestRouter router, LiveNodes nodes, BackupTarget target,
      BackupVerticle.Setup setup) {
    this.vertx = vertx;
    this.messenger = messenger;
    this.router = router;
    this.nodes = nodes;
    this.target = target;
    this.setup = setup;
    this.worker = new BackupWorker(vertx, messenger.ticker(), "backup");
    this.moments = new MomentCoordinator(vertx, messenger, router, nodes, target, setup);
  }

  /** Returns whether this node leads the system shard, as far as it knows. */
  boolean leads() {
    LeaderHint leader = router.routes().leaderOf(ShardId.SYSTEM);
    return leader != null && leader.nodeId().equals(setup.nodeId()) && router.routes().ring() != null;
  }

  BackupState state(Ring ring) {
    RingBackups backups = ring.backups();
    boolean runs = attempt != null && attempt.id().number() == backups.begun() && backups.isWanted();
    return new BackupState(backups, runs ? attempt.doneBytes() : 0, runs ? attempt.totalBytes() : 0,
        moments.everyMs(ring) == 0 ? null : ring.moments());
  }

  /** Succeeds when the cleanup after the last attempt has ended, and the ring has its outcome. */
  Future<Void> afterCleanup() {
    return ending.otherwiseEmpty();
  }

  /** Asks for a backup that has not begun yet. */
  Future<BackupState> want() {
    return changeRing(new WantBackup()).map(this::state).onSuccess(wanted -> poll());
  }

  /** Asks for a moment that has not begun yet. */
  void wantMoment(Inbound<MomentRequest> inbound) {
    moments.want(inbound);
    poll();
  }

  /** Does what has become due. */
  void poll() {
    Ring ring = router.routes().ring();
    if (!leads()) {
      failures.clear();
      if (attempt != null) {
        attempt.end();
      }
      moments.resign();
    } else if (Feature.BACKUPS.isAvailable(ring.featureLevel())) {
      pollBackups(ring, setup.clock().wallMs());
      moments.poll(ring, !cutting);
    }
  }

  private void pollBackups(Ring ring, long nowMs) {
    if (busy || moments.isBusy() || ring.split().isOpen() || pause != null && !pause.hasPassed()) {
      return;
    } else if (ring.backups().isWanted()) {
      whileBusy(() -> begin(ring));
    } else if (BackupSchedule.isDue(ring.backups(), setup.options().getEveryMs(), nowMs)
        || BackupSchedule.isBaseDue(ring, moments.everyMs(ring), nowMs)) {
      whileBusy(this::want);
    }
  }

  private void whileBusy(Supplier<Future<?>> work) {
    busy = true;
    work.get().onComplete(done -> {
      busy = false;
      cutting = false;
      attempt = null;
      pause = null;
      if (done.failed()) {
        pause = Deadline.after(messenger.ticker(),
            BackupSchedule.AGAIN.delayMs(router.routes().ring().backups().attempts()));
      }
    });
  }

  /** The target's numbers count too, because a ring that was recovered from an old copy has forgotten some. */
  private Future<?> begin(Ring known) {
    cutting = true;
    long begun = known.lastAttempt();
    return ask(() -> target.survey(BackupId.of(known.clusterId(), 1))).transform(found ->
        changeRing(new BeginBackup(1 + (found.failed() ? begun : Math.max(begun, found.result().highestNumber()))))
            .compose(ring -> (found.failed() ? Future.<Manifest>failedFuture(found.cause()) : run(ring, found.result()))
                .transform(made -> {
                  ending = made.succeeded() ? completed(made.result())
                      : failed(ring.backups(), Failures.of(made.cause()));
                  return ending;
                })));
  }

  /** Cleans up first, because the attempt may need the space. */
  private Future<Manifest> run(Ring ring, BackupTarget.Survey found) {
    if (ring.backups().attempts() > BackupSchedule.maxAttempts()) {
      return Future.failedFuture(ErrorCode.BACKUP_FAILED.failure("the backup was interrupted "
          + BackupSchedule.maxAttempts() + " times, because the leader of the system shard has changed"));
    }
    BackupId id = BackupId.of(ring.clusterId(), ring.backups().begun());
    attempt = new NodeUploads(vertx, messenger, nodes, id, false, failures);
    return cleanUp(worker.run(() -> target.cleanBefore(id, found, setup.options().getKeep())))
        .compose(cleaned -> cutAndUpload(ring, found.newest(), setup.clock().wallMs()))
        .compose(manifest -> ask(() -> {
          target.complete(manifest);
          return manifest;
        }));
  }

  private Future<Manifest> cutAndUpload(Ring ring, Manifest former, long timeMs) {
    ClusterCut cut = new ClusterCut(router, messenger.ticker(), ring);
    return new BackupAttempt(router.routes(), cut, attempt).run(former, timeMs, () -> {
      cutting = false;
      return moments.ofBackup(cut, timeMs);
    });
  }

  /** Prunes only once the ring has accepted the backup: no later attempt has then begun that could not see it. */
  private Future<Void> completed(Manifest manifest) {
    BackupInfo info = manifest.info();
    return changeRing(new EndBackup(RingBackups.Outcome.complete(info.number(), info.timeMs()))).compose(ring -> {
      failures.clear();
      LOG.info("Backup {} is complete in {}: {} bytes, {} of them new", info.id(), target, info.bytes(),
          info.addedBytes());
      return cleanUp(worker.run(() -> target.prune(manifest.id(), setup.options().getKeep())));
    });
  }

  /** Logs a lasting failure only once the ring has accepted it: a deposed coordinator fails by its successor's work. */
  private Future<Void> failed(RingBackups backups, BoroughException failure) {
    String why = Failures.messageOf(failure);
    if (!leads() || BackupSchedule.mayRepeat(failure, backups.attempts())) {
      logInterruption(backups, leads() ? why : "this node does not lead the system shard any more");
      return Future.failedFuture(failure);
    }
    boolean isNamed = failure instanceof RejectedException || failure instanceof StorageException;
    BoroughException lasting = isNamed ? failure
        : ErrorCode.BACKUP_FAILED.failure(backups.attempts() + " attempts have failed, the last with: " + why);
    return changeRing(new EndBackup(RingBackups.Outcome.failed(backups.begun(), setup.clock().wallMs(), lasting)))
        .onFailure(cause -> logInterruption(backups, Failures.messageOf(cause)))
        .compose(ring -> {
          failures.clear();
          Probes.reached("a backup fails for good");
          LOG.error("Backup {} has failed: {}", backups.begun(), why);
          return attempt == null || !attempt.hasUploads() ? Future.succeededFuture()
              : cleanUp(discard(attempt.id(), attempt.totalBytes(), failure, ring.backups().ended()));
        });
  }

  private static void logInterruption(RingBackups backups, String why) {
    Probes.reached("a backup is interrupted");
    LOG.info("Backup {} was interrupted, and begins again: {}", backups.begun(), why);
  }

  /** Cleans up after a failed backup. Its repeated outcome proves that no attempt has begun before the survey. */
  private Future<Void> discard(BackupId id, long bytes, BoroughException failure, RingBackups.Outcome outcome) {
    return worker.call(() -> {
      target.discardUnlessUseful(id, bytes, failure);
      return target.survey(id);
    }).compose(found -> changeRing(new EndBackup(outcome)).transform(ring ->
        ring.failed() || ring.result().backups().begun() != id.number() ? Future.succeededFuture()
            : worker.run(() -> target.cleanBefore(id.next(), found, setup.options().getKeep()))));
  }

  /** Waits for a cleanup and notes its outcome, also one that comes after the wait has ended. Never fails. */
  private Future<Void> cleanUp(Future<Void> cleanup) {
    return worker.inTime(target,
            cleanup.transform(done -> noteCleanup(done.failed() ? Failures.messageOf(done.cause()) : "")))
        .recover(late -> noteCleanup(Failures.messageOf(late)));
  }

  /** Never fails: the next cleanup notes its outcome if the ring cannot be written now. */
  private Future<Void> noteCleanup(String failure) {
    if (failure.equals(router.routes().ring().backups().cleanupFailure())) {
      return Future.succeededFuture();
    }
    return changeRing(new EndCleanup(failure)).onSuccess(ring -> {
      if (!failure.isEmpty()) {
        LOG.warn("Old backups or their files are not deleted yet: {}", failure);
      }
    }).<Void>mapEmpty().otherwiseEmpty();
  }

  /** Calls the target on its thread, after the calls before it. */
  <T> Future<T> ask(Callable<T> call) {
    return target == null ? Future.failedFuture(setup.noTarget()) : worker.ask(target, call);
  }

  private Future<Ring> changeRing(WireMessage change) {
    return changeRing(messenger, change);
  }

  static Future<Ring> changeRing(Messenger messenger, WireMessage change) {
    return messenger.<RingReply>request(messenger.busId(), change, RING_MS).map(RingReply::ring);
  }

  void close() {
    if (attempt != null) {
      attempt.end();
    }
    moments.close();
    worker.close();
  }
}
