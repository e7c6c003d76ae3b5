package io.borough.verticles.backup;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.NodeClock;
import io.borough.impl.async.Ticks;
import io.borough.impl.client.routing.RequestRouter;
import io.borough.impl.error.Failures;
import io.borough.impl.membership.LiveNodes;
import io.borough.impl.message.Service;
import io.borough.impl.message.backup.BackupMessages.AbandonUpload;
import io.borough.impl.message.backup.BackupMessages.BackupList;
import io.borough.impl.message.backup.BackupMessages.BackupListRequest;
import io.borough.impl.message.backup.BackupMessages.BackupRequest;
import io.borough.impl.message.backup.BackupMessages.BackupStateRequest;
import io.borough.impl.message.backup.BackupMessages.CutShard;
import io.borough.impl.message.backup.BackupMessages.MomentRequest;
import io.borough.impl.message.backup.BackupMessages.UploadRequest;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingBackups;
import io.borough.impl.topology.RingMoments;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.MessageDispatcher;
import io.borough.impl.transport.Messenger;
import io.borough.impl.wire.WireMessage;
import io.borough.info.BackupInfo;
import io.borough.options.BackupOptions;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Manifest;
import io.borough.verticles.io.LogEntries;
import io.borough.verticles.metrics.MetricRegistrar;
import io.borough.verticles.metrics.MetricSource;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Receives the messages for backups, and connects them with the two {@link Uploader}s, and with the {@link Leadership}
 * while this node leads the system shard.
 *
 * <p>Thread: one event loop, which never blocks; the metrics may be read from any.
 */
public final class BackupVerticle extends VerticleBase implements MetricSource {
  private static final long POLL_MS = 250;

  private final Setup setup;
  private final BackupTarget target; // null for none
  private final Messenger messenger;
  private final RequestRouter router;
  private final LiveNodes nodes;
  private final LongAdder uploaded = new LongAdder();
  private BackupHost host; // set by start
  private Leadership leadership; // null while this node does not lead the system shard
  private Uploader uploader;
  private Uploader logUploader;
  private BackupLister lister;
  private long timer = -1; // no timer: the ids of Vert.x begin at 0

  /**
   * What the backups need of their node.
   *
   * @param folder for checkpoints, on the file system of the stores; emptied at the start
   * @param logFolder the same for the files of log backups
   * @param verifier blocks, and throws when a file of a checkpoint is damaged
   */
  public record Setup(NodeId nodeId, BackupOptions options, Path folder, Path logFolder, Consumer<Path> verifier,
      LogEntries logs, NodeClock clock) {
    BoroughException notLeading() {
      return ErrorCode.NOT_LEADER.failure("node " + nodeId + " does not lead the system shard");
    }

    BoroughException noTarget() {
      return ErrorCode.INVALID_OPTION.failure("backup.to: node " + nodeId + " has no target for backups; start every"
          + " data node with this option (--backup-to)");
    }
  }

  /** Creates the verticle. The target is null when the node has none, and stays open when the verticle stops. */
  public BackupVerticle(Setup setup, BackupTarget target, Messenger messenger, RequestRouter router, LiveNodes nodes) {
    this.setup = setup;
    this.target = target;
    this.messenger = messenger;
    this.router = router;
    this.nodes = nodes;
  }

  @Override
  public Future<?> start() {
    host = new BackupHost(vertx, messenger, router, nodes, target, setup,
        new BackupWorker(vertx, messenger.ticker(), "backup"),
        new BackupWorker(vertx, messenger.ticker(), "backup-log"));
    uploader = new Uploader(vertx, messenger, target, setup, false, uploaded);
    logUploader = new Uploader(vertx, messenger, target, setup, true, uploaded);
    lister = new BackupLister(target);
    Future<?> cleaning = Future.join(uploader.clean(), logUploader.clean());
    return cleaning.compose(cleaned -> messenger.handle(new MessageDispatcher(Service.BACKUP)
        .on(BackupRequest.class, this::want)
        .on(BackupStateRequest.class, this::state)
        .on(BackupListRequest.class, this::list)
        .on(MomentRequest.class, this::wantLogBackup)
        .on(CutShard.class, this::linkFiles)
        .on(UploadRequest.class, request -> uploader(request.message().ofLog()).upload(request))
        .on(AbandonUpload.class, request -> uploader(request.message().ofLog()).abandon(request))))
        .onSuccess(served -> timer = Ticks.every(vertx, messenger.ticker(), POLL_MS, tick -> {
          if (followLeadership()) {
            leadership.poll();
          }
          uploader.poll();
          logUploader.poll();
        }));
  }

  /** Begins or ends the leadership as the routing table says, and returns whether there is one. */
  private boolean followLeadership() {
    if (!host.leads()) {
      endLeadership();
    } else if (leadership == null) {
      leadership = new Leadership(host);
    }
    return leadership != null;
  }

  private void endLeadership() {
    if (leadership != null) {
      leadership.end();
      leadership = null;
    }
  }

  private void want(Inbound<BackupRequest> inbound) {
    coordinate(inbound, coordinator ->
        target == null ? Future.failedFuture(setup.noTarget()) : coordinator.want(true));
  }

  private void wantLogBackup(Inbound<MomentRequest> inbound) {
    if (setup.options().getLogEveryMs() == 0) {
      inbound.fail(ErrorCode.INVALID_OPTION.failure("backup.logEveryMs: node " + setup.nodeId() + " does not back up"
          + " the log; start every data node with this option (--backup-log-every)"));
    } else if (followLeadership()) {
      leadership.logBackups().want(inbound);
    } else {
      inbound.fail(setup.notLeading());
    }
  }

  private void state(Inbound<BackupStateRequest> inbound) {
    coordinate(inbound, coordinator -> Future.succeededFuture(coordinator.state(host.ring())));
  }

  private void list(Inbound<BackupListRequest> inbound) {
    coordinate(inbound, coordinator -> coordinator.afterCleanup().compose(cleaned ->
        host.ask(() -> lister.list(host.ring().clusterId(), inbound.message().withSpans()))));
  }

  /** Answers a request that only the leader of the system shard may answer. */
  private void coordinate(Inbound<?> inbound, Function<BackupCoordinator, Future<? extends WireMessage>> answer) {
    if (followLeadership()) {
      answer.apply(leadership.backups()).onSuccess(inbound::reply).onFailure(cause -> inbound.fail(Failures.of(cause)));
    } else {
      inbound.fail(setup.notLeading());
    }
  }

  private void linkFiles(Inbound<CutShard> inbound) {
    if (target == null) {
      inbound.fail(setup.noTarget());
    } else {
      uploader(inbound.message().first() > 0).linkFiles(inbound);
    }
  }

  private Uploader uploader(boolean ofLog) {
    return ofLog ? logUploader : uploader;
  }

  @Override
  public void registerMetrics(MetricRegistrar metrics) {
    metrics.register("borough.backup.age.seconds",
        "Seconds since the cluster's last complete backup began; -1 when there is none", () -> {
          RingBackups.Outcome complete = backups().complete();
          return complete.number() == 0 ? -1 : Math.max(0, setup.clock().wallMs() - complete.timeMs()) / 1_000;
        });
    metrics.register("borough.backup.failed", "1 when the cluster's last backup has failed",
        () -> backups().ended().hasFailed() ? 1 : 0);
    metrics.register("borough.backup.log.age.seconds",
        "Seconds since the cluster's last backup of the log began; -1 when there is none that can be restored",
        () -> Math.floorDiv(moments().ageMs(backups(), setup.clock().wallMs()), 1_000));
    metrics.register("borough.backup.log.failed", "1 when the cluster's last backup of the log has failed",
        () -> moments().ended().hasFailed() ? 1 : 0);
    metrics.register("borough.backup.cleanup.failed",
        "1 when old files cannot be deleted from the target of backups, or this node's checkpoints from its disk",
        () -> !backups().cleanupFailure().isEmpty() || uploader.hasUndeletedCheckpoints()
            || logUploader.hasUndeletedCheckpoints() ? 1 : 0);
    metrics.register("borough.backup.uploaded.bytes.total", "Bytes that the node has sent to the target of backups",
        uploaded::sum);
    metrics.register("borough.resting", "1 while the timers, messages and tasks of a restored cluster rest",
        () -> backups().resting() ? 1 : 0);
  }

  private RingMoments moments() {
    Ring ring = router.routes().ring();
    return ring == null || setup.options().getLogEveryMs() == 0 ? RingMoments.NONE : ring.moments();
  }

  private RingBackups backups() {
    Ring ring = router.routes().ring();
    return ring == null ? RingBackups.NONE : ring.backups();
  }

  @Override
  public Future<?> stop() {
    vertx.cancelTimer(timer);
    endLeadership();
    host.worker().close();
    host.logWorker().close();
    return Future.join(uploader.close(), logUploader.close());
  }

  /**
   * Lists a cluster's complete backups. A manifest never changes, so each is read once.
   *
   * <p>Thread: the one that calls the target for the coordinator.
   */
  private static final class BackupLister {
    private final BackupTarget target;
    private final Map<BackupId, BackupInfo> known = new TreeMap<>();

    BackupLister(BackupTarget target) {
      this.target = target;
    }

    /** Returns the backups, and the spans only on request, because for those all log backups must be listed. */
    BackupList list(String clusterId, boolean withSpans) {
      BackupId any = BackupId.of(clusterId, 1);
      List<BackupId> ids = target.idsLike(any);
      known.keySet().retainAll(Set.copyOf(ids));
      for (BackupId id : ids) {
        Manifest manifest = known.containsKey(id) ? null : target.intactManifest(id);
        if (manifest != null) {
          known.put(id, manifest.info());
        }
      }
      return new BackupList(List.copyOf(known.values()), withSpans ? target.log().chain(any).spans() : List.of());
    }
  }
}
