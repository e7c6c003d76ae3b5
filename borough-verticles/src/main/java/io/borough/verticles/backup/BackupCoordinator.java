package io.borough.verticles.backup;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.RejectedException;
import io.borough.error.StorageException;
import io.borough.impl.error.Failures;
import io.borough.impl.message.backup.BackupMessages.BackupState;
import io.borough.impl.message.backup.BackupMessages.BeginBackup;
import io.borough.impl.message.backup.BackupMessages.EndBackup;
import io.borough.impl.message.backup.BackupMessages.EndCleanup;
import io.borough.impl.message.backup.BackupMessages.WantBackup;
import io.borough.impl.probe.Probes;
import io.borough.impl.topology.Activity;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingBackups;
import io.borough.info.BackupInfo;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Manifest;
import io.borough.verticles.chore.Chore;
import io.borough.verticles.logging.EscapingLogger;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;

/**
 * Takes the {@link BackupStep}s during one {@link Leadership}. The ring has all that the next leader needs: that leader
 * begins a new attempt, which reuses the files that have arrived in the target.
 *
 * <p>Thread: the event loop. The target is called on the host's worker. Bound: one step at a time.
 *
 * @see "docs/internals/backups.md"
 */
final class BackupCoordinator {
  private static final Logger LOG = EscapingLogger.of(BackupCoordinator.class);

  private enum Stage { NO_ATTEMPT, BEFORE_CUT, AFTER_CUT }

  private final BackupHost host;
  private final Leadership leadership;
  private final BackupTarget target;
  private final BackupVerticle.Setup setup;
  private final BackupWorker worker;
  private final Chore chore;
  private final Map<NodeId, Integer> failures = new HashMap<>(); // of each node, in the attempts at the wanted backup
  private Stage stage = Stage.NO_ATTEMPT;
  private NodeUploads uploads; // of the running attempt; null until it has its number
  private Future<Void> ending = Future.succeededFuture(); // of the last attempt: its outcome and its cleanup

  BackupCoordinator(BackupHost host, Leadership leadership) {
    this.host = host;
    this.leadership = leadership;
    this.target = host.target();
    this.setup = host.setup();
    this.worker = host.worker();
    this.chore = new Chore(host.messenger().ticker(),
        step -> step.failed() ? BackupSchedule.AGAIN.delayMs(host.ring().backups().attempts()) : 0);
  }

  boolean isBeforeCut() {
    return stage == Stage.BEFORE_CUT;
  }

  BackupState state(Ring ring) {
    RingBackups backups = ring.backups();
    boolean runs = uploads != null && uploads.id().number() == backups.begun() && backups.isWanted();
    return new BackupState(backups, runs ? uploads.doneBytes() : 0, runs ? uploads.totalBytes() : 0,
        host.logEveryMs() == 0 ? null : ring.moments());
  }

  /** Succeeds when the cleanup after the last attempt has ended, and the ring has its outcome. */
  Future<Void> afterCleanup() {
    return ending.otherwiseEmpty();
  }

  /** Notes in the ring that a backup is wanted. An attempt that has begun already does not count for it. */
  Future<BackupState> want(boolean isRequested) {
    return leadership.changeRing(new WantBackup(isRequested)).map(this::state).onSuccess(wanted -> leadership.poll());
  }

  /** Begins the next step, unless one is running or has just failed. */
  void poll(Ring ring, Set<Activity> present) {
    BackupStep step =
        BackupStep.of(ring, present, setup.options().getEveryMs(), host.logEveryMs(), setup.clock().wallMs());
    if (step == BackupStep.WANT) {
      chore.run(() -> want(false));
    } else if (step == BackupStep.ATTEMPT) {
      chore.run(() -> attempt(ring));
    }
  }

  /**
   * Surveys the target, takes a number, makes the backup, and notes its outcome. The number exceeds those in the target
   * too, because a ring that was recovered from an old copy has forgotten some. An attempt whose survey has failed
   * still takes a number, so that the ring can note the failure.
   */
  private Future<Void> attempt(Ring known) {
    assert stage == Stage.NO_ATTEMPT && uploads == null || broken("an attempt begins during another one");
    stage = Stage.BEFORE_CUT;
    return host.ask(() -> target.survey(BackupId.of(known.clusterId(), 1))).transform(survey -> {
      long number = 1 + Math.max(known.lastAttempt(), survey.failed() ? 0 : survey.result().highestNumber());
      return leadership.changeRing(new BeginBackup(number)).compose(ring ->
          end(ring, survey.failed() ? Future.failedFuture(survey.cause()) : make(ring, survey.result())));
    }).andThen(ended -> {
      stage = Stage.NO_ATTEMPT;
      uploads = null;
    });
  }

  /** Cleans up first, because the attempt may need the space. */
  private Future<Manifest> make(Ring ring, BackupTarget.Survey found) {
    if (ring.backups().attempts() > BackupSchedule.maxAttempts()) {
      return Future.failedFuture(ErrorCode.BACKUP_FAILED.failure("the backup was interrupted "
          + BackupSchedule.maxAttempts() + " times, because the leader of the system shard has changed"));
    }
    BackupId id = BackupId.of(ring.clusterId(), ring.backups().begun());
    assert id.number() > found.highestNumber() || broken("the target has used the number of backup " + id);
    uploads = new NodeUploads(host, id, false, failures);
    return cleanUp(worker.run(() -> target.cleanBefore(id, found, setup.options().getKeep())))
        .compose(cleaned -> leadership.unlessEnded(() -> cutAndUpload(ring, found.newest(), setup.clock().wallMs())))
        .compose(manifest -> host.ask(() -> {
          target.complete(manifest);
          return manifest;
        }));
  }

  private Future<Manifest> cutAndUpload(Ring ring, Manifest former, long timeMs) {
    assert isBeforeCut() && !ring.split().isOpen() || broken("a cut begins " + stage + ", or during a split");
    ClusterCut cut = new ClusterCut(host.router(), host.messenger().ticker(), ring);
    return new BackupAttempt(host.router().routes(), cut, uploads).run(former, timeMs, files -> {
      stage = Stage.AFTER_CUT;
      return leadership.unlessEnded(() -> leadership.logBackups().ofBackup(cut, timeMs, files));
    });
  }

  private Future<Void> end(Ring ring, Future<Manifest> making) {
    return making.transform(made -> {
      ending = made.succeeded() ? completed(made.result()) : failed(ring.backups(), Failures.of(made.cause()));
      return ending;
    });
  }

  /**
   * Notes the backup in the ring, and prunes only if the ring accepts it. The ring refuses when a successor has begun
   * an attempt. That successor may have listed the target before this manifest was there, and may then be reusing
   * files that the pruning would delete.
   */
  private Future<Void> completed(Manifest manifest) {
    BackupInfo info = manifest.info();
    EndBackup end = new EndBackup(RingBackups.Outcome.complete(info.number(), info.timeMs()));
    return leadership.changeRing(end).compose(ring -> {
      failures.clear();
      LOG.info("Backup {} is complete in {}: {} bytes, {} of them new", info.id(), target, info.bytes(),
          info.addedBytes());
      return cleanUp(worker.run(() -> target.prune(manifest.id(), setup.options().getKeep())));
    });
  }

  /**
   * Fails if the attempt is to be repeated, and otherwise notes the failure in the ring. The error is logged only if
   * the ring accepts it: a leader may be deposed without knowing, and fail because its successor has replaced its hold.
   */
  private Future<Void> failed(RingBackups backups, BoroughException failure) {
    String why = Failures.messageOf(failure);
    if (!leadership.lasts() || BackupSchedule.mayRepeat(failure, backups.attempts())) {
      logInterruption(backups, leadership.lasts() ? why : "this node does not lead the system shard any more");
      return Future.failedFuture(failure);
    }
    boolean isNamed = failure instanceof RejectedException || failure instanceof StorageException;
    BoroughException lasting = isNamed ? failure
        : ErrorCode.BACKUP_FAILED.failure(backups.attempts() + " attempts have failed, the last with: " + why);
    EndBackup end = new EndBackup(RingBackups.Outcome.failed(backups.begun(), setup.clock().wallMs(), lasting));
    return leadership.changeRing(end)
        .onFailure(cause -> logInterruption(backups, Failures.messageOf(cause)))
        .compose(ring -> {
          failures.clear();
          Probes.reached("a backup fails for good");
          LOG.error("Backup {} has failed: {}", backups.begun(), why);
          return uploads == null || !uploads.hasUploads() ? Future.succeededFuture()
              : cleanUp(discard(uploads.id(), uploads.totalBytes(), failure, ring.backups().ended()));
        });
  }

  private static void logInterruption(RingBackups backups, String why) {
    Probes.reached("a backup is interrupted");
    LOG.info("Backup {} was interrupted, and begins again: {}", backups.begun(), why);
  }

  /**
   * Deletes the files of a backup that has failed for good, unless they are worth keeping for the next one.
   *
   * <p>A successor may have begun an attempt that reuses these files. So this node first writes the marker that forbids
   * their reuse, and surveys the target. It then writes the same outcome to the ring once more, only to get the current
   * ring in reply. If that ring has no later attempt, every later attempt will see the marker, and the files can go.
   */
  private Future<Void> discard(BackupId id, long bytes, BoroughException failure, RingBackups.Outcome outcome) {
    return worker.call(() -> {
      target.discardUnlessUseful(id, bytes, failure);
      return target.survey(id);
    }).compose(found -> leadership.changeRing(new EndBackup(outcome)).transform(ring ->
        ring.failed() || ring.result().backups().begun() != id.number() ? Future.succeededFuture()
            : worker.run(() -> target.cleanBefore(id.next(), found, setup.options().getKeep()))));
  }

  /**
   * Waits for a cleanup, and notes its outcome in the ring. A cleanup that takes too long is noted as failed, goes on,
   * and is noted again when it ends. Never fails.
   */
  private Future<Void> cleanUp(Future<Void> cleanup) {
    return worker.inTime(target,
            cleanup.transform(done -> noteCleanup(done.failed() ? Failures.messageOf(done.cause()) : "")))
        .recover(late -> noteCleanup(Failures.messageOf(late)));
  }

  /** Never fails: the next cleanup notes its outcome if the ring cannot be written now. */
  private Future<Void> noteCleanup(String failure) {
    if (failure.equals(host.ring().backups().cleanupFailure())) {
      return Future.succeededFuture();
    }
    return leadership.changeRing(new EndCleanup(failure)).onSuccess(ring -> {
      if (!failure.isEmpty()) {
        LOG.warn("Old backups or their files are not deleted yet: {}", failure);
      }
    }).<Void>mapEmpty().otherwiseEmpty();
  }

  /** Abandons the uploads of the running attempt, which then fails. */
  void abandon() {
    if (uploads != null) {
      uploads.end();
    }
  }
}
