package io.borough.verticles.backup;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import io.borough.impl.async.Deadline;
import io.borough.impl.client.routing.RequestRouter;
import io.borough.impl.membership.LiveNodes;
import io.borough.impl.message.BackupMessages.BeginMoment;
import io.borough.impl.message.BackupMessages.EndMoment;
import io.borough.impl.message.BackupMessages.MomentMade;
import io.borough.impl.message.BackupMessages.MomentRequest;
import io.borough.impl.probe.Probes;
import io.borough.impl.topology.Feature;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingBackups;
import io.borough.impl.topology.RingBackups.Outcome;
import io.borough.impl.topology.RingMoments;
import io.borough.impl.topology.RingShard;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.Messenger;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Moment;
import io.borough.verticles.backup.store.MomentId;
import io.borough.verticles.logging.EscapingLogger;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Makes moments while this node leads the system shard: by the schedule, on request, and at the cut of each backup.
 * They go on while a backup uploads. A moment that cannot continue the chain ends it in the ring, which makes a backup
 * due; that backup's moment begins the next chain.
 *
 * <p>Thread: the event loop. The target is asked by one thread of its own.
 */
final class MomentCoordinator {
  private static final Logger LOG = EscapingLogger.of(MomentCoordinator.class);
  private static final int MAX_WAITING = 1_024;
  private static final long REPLY_MS = 1_000; // a request fails that long before its caller gives up

  private final Vertx vertx;
  private final Messenger messenger;
  private final RequestRouter router;
  private final LiveNodes nodes;
  private final BackupTarget target;
  private final BackupVerticle.Setup setup;
  private final BackupWorker worker;
  private final Map<NodeId, Integer> failures = new HashMap<>(); // since the last moment ended
  private final List<Inbound<MomentRequest>> waiting = new ArrayList<>();
  private final List<Inbound<MomentRequest>> served = new ArrayList<>(); // came before the last attempt began
  private MomentId last; // which this node has completed; null for none
  private NodeUploads uploads; // of the last attempt; null for none
  private List<RingShard> rows = List.of(); // at the last moment that has ended
  private int attempts; // since the last moment ended
  private boolean busy;
  private Deadline pause; // before the next attempt; null for none

  MomentCoordinator(Vertx vertx, Messenger messenger, RequestRouter router, LiveNodes nodes, BackupTarget target,
      BackupVerticle.Setup setup) {
    this.vertx = vertx;
    this.messenger = messenger;
    this.router = router;
    this.nodes = nodes;
    this.target = target;
    this.setup = setup;
    this.worker = new BackupWorker(vertx, messenger.ticker(), "backup-log");
  }

  /** Returns the time between moments; 0 without the option or below their feature level. */
  long everyMs(Ring ring) {
    return Feature.MOMENTS.isAvailable(ring.featureLevel()) ? setup.options().getLogEveryMs() : 0;
  }

  boolean isBusy() {
    return busy;
  }

  /** Answers a request when a moment that begins after it can be restored. */
  void want(Inbound<MomentRequest> inbound) {
    if (setup.options().getLogEveryMs() == 0) {
      inbound.fail(ErrorCode.INVALID_OPTION.failure("backup.logEveryMs: node " + setup.nodeId() + " does not back up"
          + " the log; start every data node with this option (--backup-log-every)"));
    } else if (waiting.size() + served.size() >= Probes.limit("the requests for a moment", MAX_WAITING, 2)) {
      inbound.fail(ErrorCode.OVERLOADED.failure(MAX_WAITING + " requests wait for a backup of the log"));
    } else {
      waiting.add(inbound);
    }
  }

  /**
   * Does what has become due.
   *
   * @param mayCut false from the beginning of a backup until its cut, whose hold a moment would replace
   */
  void poll(Ring ring, boolean mayCut) {
    RingBackups backups = ring.backups();
    boolean hasBase = ring.moments().hasBase(backups);
    refuse(request -> request.expiresWithin(REPLY_MS), () -> ErrorCode.BACKUP_FAILED.failure(hasBase
        ? "the backup of the log has not ended in time, and goes on" : "the log still waits for a full backup"));
    if (busy || !mayCut || ring.split().isOpen() || everyMs(ring) == 0 || pause != null && !pause.hasPassed()) {
      return;
    }
    long nowMs = setup.clock().wallMs();
    if (hasBase) {
      served.addAll(waiting);
      waiting.clear();
    } else if (!backups.isWanted() && !BackupSchedule.isBaseDue(ring, everyMs(ring), nowMs)) {
      refuse(request -> true, () -> ErrorCode.BACKUP_FAILED.failure("the log needs a full backup, which has failed: "
          + backups.ended().failure()));
    }
    boolean isMovingAway = rows.stream().anyMatch(row -> BackupSchedule.isMovingAway(row, ring.shard(row.shard())));
    if (hasBase && (isMovingAway || !served.isEmpty())
        || BackupSchedule.isMomentDue(ring.moments(), everyMs(ring), nowMs)) {
      busy = true;
      attempts++;
      BackupCoordinator.changeRing(messenger, new BeginMoment())
          .compose(begun -> begun.moments().hasChain()
              ? make(begun, nowMs).recover(cause -> failed(begun, Failures.of(cause))) : awaitBackup())
          .onComplete(done -> {
            busy = false;
            pause = done.succeeded() ? null
                : Deadline.after(messenger.ticker(), BackupSchedule.AGAIN.delayMs(attempts));
          });
    }
  }

  /** The ring has ended the chain, which makes a backup due. That is no failure. */
  private Future<Void> awaitBackup() {
    LOG.info("The cluster has a new shard, so the backup of the log begins anew with a full backup");
    attempts = 0;
    return Future.succeededFuture();
  }

  /** Holds no message while the target or a shard is known to be away. */
  private Future<Void> make(Ring ring, long nowMs) {
    ClusterCut cut = new ClusterCut(router, messenger.ticker(), ring);
    MomentAttempt attempt = begin(cut);
    for (RingShard shard : cut.shards()) {
      if (2 * shard.replicas().stream().filter(node -> nodes.byNodeId(node) != null).count()
          <= shard.replicas().size() && shard.move() == null) {
        return Future.failedFuture(ErrorCode.NO_QUORUM.failure("shard " + shard.shard() + " has no live majority"));
      }
    }
    return complete(ring, nowMs, previous(ring).compose(previous ->
        cut.make(ClusterCut.Checkpoints.NONE).compose(made -> attempt.after(previous, !served.isEmpty()))))
        .map(ended -> {
          if (ended.moments().hasBase(ended.backups())) {
            served.forEach(request -> request.reply(new MomentMade(last.untilMs())));
            served.clear();
          }
          return null;
        });
  }

  /** Makes the moment of a backup's finished cut. A backup's last attempt does not let the log fail it. */
  Future<?> ofBackup(ClusterCut cut, long timeMs) {
    Ring ring = cut.ring();
    if (everyMs(ring) == 0) {
      return Future.succeededFuture();
    }
    busy = true;
    MomentAttempt attempt = begin(cut);
    return complete(ring, timeMs, previous(ring).compose(previous -> attempt.after(previous, true)).recover(cause -> {
      if (!MomentAttempt.isGap(cause) && ring.backups().attempts() < BackupSchedule.maxAttempts()) {
        return Future.failedFuture(cause);
      } else if (ring.moments().hasChain()) {
        logGap(Failures.messageOf(cause));
      }
      return Future.succeededFuture(attempt.first());
    })).andThen(done -> busy = false);
  }

  private MomentAttempt begin(ClusterCut cut) {
    BackupId id = BackupId.of(cut.ring().clusterId(), cut.ring().lastAttempt());
    uploads = new NodeUploads(vertx, messenger, nodes, id, true, failures);
    return new MomentAttempt(router.routes(), cut, uploads);
  }

  /** Returns the moment to continue, or fails with {@code COMPACTED}. Lists the target only after other attempts. */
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

  /** Writes the manifest, and then lets the replicas know by the ring that they need not keep the entries. */
  private Future<Ring> complete(Ring ring, long timeMs, Future<Moment> uploaded) {
    NodeUploads own = uploads;
    return uploaded.compose(moment -> worker.ask(target, () -> {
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
          moment.cuts().stream().map(cut -> new RingMoments.Mark(cut.groupId(), cut.index())).toList()));
    });
  }

  /** Fails if the attempt is to be repeated. A log that stays damaged on the replicas is a gap too. */
  private Future<Void> failed(Ring ring, BoroughException failure) {
    String why = Failures.messageOf(failure);
    boolean metSplit = router.routes().ring().split().number() > ring.split().number();
    if (metSplit || !MomentAttempt.isGap(failure) && BackupSchedule.mayRepeat(failure, attempts)) {
      attempts -= metSplit ? 1 : 0; // each split interrupts at most one attempt
      LOG.debug("Moment {} was interrupted, and begins again: {}", ring.lastAttempt(), why);
      return Future.failedFuture(failure);
    }
    boolean isGap = MomentAttempt.isGap(failure) || failure.code() == ErrorCode.CORRUPT_DATA;
    BoroughException lasting = ErrorCode.BACKUP_FAILED.failure(why);
    return end(ring, new EndMoment(Outcome.failed(ring.lastAttempt(), setup.clock().wallMs(), lasting),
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
    return BackupCoordinator.changeRing(messenger, end).andThen(ended -> {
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
  void resign() {
    attempts = 0;
    if (uploads != null) {
      uploads.end();
    }
    refuse(request -> true, setup::notLeading);
  }

  void close() {
    resign();
    worker.close();
  }
}
