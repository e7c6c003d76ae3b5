package io.borough.verticles.backup;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import io.borough.impl.async.NodeClock;
import io.borough.impl.client.routing.RequestRouter;
import io.borough.impl.membership.LiveNodes;
import io.borough.impl.message.BackupMessages.AbandonUpload;
import io.borough.impl.message.BackupMessages.BackupListRequest;
import io.borough.impl.message.BackupMessages.BackupRequest;
import io.borough.impl.message.BackupMessages.BackupStateRequest;
import io.borough.impl.message.BackupMessages.CutShard;
import io.borough.impl.message.BackupMessages.UploadRequest;
import io.borough.impl.message.Service;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingBackups;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.MessageDispatcher;
import io.borough.impl.transport.Messenger;
import io.borough.impl.wire.WireMessage;
import io.borough.options.BackupOptions;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.metrics.MetricRegistrar;
import io.borough.verticles.metrics.MetricSource;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.nio.file.Path;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Receives the messages for backups, and connects them with the {@link BackupCoordinator} and the {@link Uploader}.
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
  private BackupCoordinator coordinator; // set by start
  private Uploader uploader;
  private BackupLister lister;
  private long timer = -1; // no timer: the ids of Vert.x begin at 0

  /**
   * What the backups need of their node.
   *
   * @param folder for checkpoints, on the file system of the stores; emptied at the start
   * @param verifier blocks, and throws when a file of a checkpoint is damaged
   */
  public record Setup(NodeId nodeId, BackupOptions options, Path folder, Consumer<Path> verifier, NodeClock clock) {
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
    coordinator = new BackupCoordinator(vertx, messenger, router, nodes, target, setup);
    uploader = new Uploader(vertx, messenger, target, setup, uploaded);
    lister = new BackupLister(target);
    return uploader.clean().compose(cleaned -> messenger.handle(new MessageDispatcher(Service.BACKUP)
        .on(BackupRequest.class, this::want)
        .on(BackupStateRequest.class, this::state)
        .on(BackupListRequest.class, this::list)
        .on(CutShard.class, this::cut)
        .on(UploadRequest.class, uploader::upload)
        .on(AbandonUpload.class, uploader::abandon)))
        .onSuccess(served -> timer = vertx.setPeriodic(POLL_MS, tick -> {
          coordinator.poll();
          uploader.poll();
        }));
  }

  private void want(Inbound<BackupRequest> inbound) {
    coordinate(inbound, () -> target == null ? Future.failedFuture(setup.noTarget()) : coordinator.want());
  }

  private void state(Inbound<BackupStateRequest> inbound) {
    coordinate(inbound, () -> Future.succeededFuture(coordinator.state(router.routes().ring().backups())));
  }

  private void list(Inbound<BackupListRequest> inbound) {
    coordinate(inbound, () -> coordinator.afterCleanup().compose(cleaned ->
        coordinator.ask(() -> lister.list(router.routes().ring().clusterId(), inbound.message().withSpans()))));
  }

  /** Answers a request that only the leader of the system shard may answer. */
  private void coordinate(Inbound<?> inbound, Supplier<Future<? extends WireMessage>> answer) {
    if (coordinator.leads()) {
      answer.get().onSuccess(inbound::reply).onFailure(cause -> inbound.fail(Failures.of(cause)));
    } else {
      inbound.fail(ErrorCode.NOT_LEADER.failure("node " + setup.nodeId() + " does not lead the system shard"));
    }
  }

  private void cut(Inbound<CutShard> inbound) {
    if (target == null) {
      inbound.fail(setup.noTarget());
    } else {
      uploader.cut(inbound);
    }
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
    metrics.register("borough.backup.cleanup.failed",
        "1 when old files cannot be deleted from the target of backups, or this node's checkpoints from its disk",
        () -> !backups().cleanupFailure().isEmpty() || uploader.hasUndeletedCheckpoints() ? 1 : 0);
    metrics.register("borough.backup.uploaded.bytes.total", "Bytes that the node has sent to the target of backups",
        uploaded::sum);
    metrics.register("borough.resting", "1 while the timers, messages and tasks of a restored cluster rest",
        () -> backups().resting() ? 1 : 0);
  }

  private RingBackups backups() {
    Ring ring = router.routes().ring();
    return ring == null ? RingBackups.NONE : ring.backups();
  }

  @Override
  public Future<?> stop() {
    vertx.cancelTimer(timer);
    coordinator.close();
    return uploader.close();
  }
}
