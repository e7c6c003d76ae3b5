package io.borough.verticles.raft;

import io.borough.error.ErrorCode;
import io.borough.error.StorageException;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.message.BackupMessages.CheckpointRequest;
import io.borough.impl.message.BackupMessages.HoldMessages;
import io.borough.impl.message.DeadlockMessages.HeldWriteRequest;
import io.borough.impl.message.ErasureMessages.LogErasureStep;
import io.borough.impl.message.ErasureMessages.StoredErasuresRequest;
import io.borough.impl.message.FeedMessages.FeedHeadRequest;
import io.borough.impl.message.FeedMessages.FeedSnapshotOpen;
import io.borough.impl.message.OutboxListMessages.DeadLettersRequest;
import io.borough.impl.message.OutboxListMessages.OutboxRequest;
import io.borough.impl.message.OutboxListMessages.OutboxesRequest;
import io.borough.impl.message.OutboxMessages.ReleaseDue;
import io.borough.impl.message.PendingMessages.PendingRequest;
import io.borough.impl.message.PurgeMessages.PurgeRequest;
import io.borough.impl.message.PurgeMessages.WantEntry;
import io.borough.impl.message.RaftMessages.BeginTurn;
import io.borough.impl.message.RaftMessages.ChangeGroup;
import io.borough.impl.message.RaftMessages.CloseGroup;
import io.borough.impl.message.RaftMessages.ConfirmReads;
import io.borough.impl.message.RaftMessages.ConfirmTerms;
import io.borough.impl.message.RaftMessages.DigestsRequest;
import io.borough.impl.message.RaftMessages.DiskFull;
import io.borough.impl.message.RaftMessages.EndTurn;
import io.borough.impl.message.RaftMessages.GroupsRequest;
import io.borough.impl.message.RaftMessages.InfoRequest;
import io.borough.impl.message.RaftMessages.OpenGroup;
import io.borough.impl.message.RaftMessages.PreVoteRequest;
import io.borough.impl.message.RaftMessages.ReplicaDiverged;
import io.borough.impl.message.RaftMessages.ReplicaRequest;
import io.borough.impl.message.RaftMessages.SnapshotPartsRequest;
import io.borough.impl.message.RaftMessages.TransferLeader;
import io.borough.impl.message.RaftMessages.TurnOutcomeRequest;
import io.borough.impl.message.RaftMessages.WriteRequest;
import io.borough.impl.message.Service;
import io.borough.impl.message.StatusMessages.Affected;
import io.borough.impl.message.StatusMessages.ShardFigures;
import io.borough.impl.message.StorageMessages.ExportOpen;
import io.borough.impl.message.StorageMessages.PartitionsRequest;
import io.borough.impl.message.StorageMessages.ReadRequest;
import io.borough.impl.message.StorageMessages.ScanOpen;
import io.borough.impl.message.StorageMessages.TimersRequest;
import io.borough.impl.message.TaskMessages.TasksRequest;
import io.borough.impl.transport.MessageDispatcher;
import io.borough.impl.transport.Messenger;
import io.borough.options.RaftOptions;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.metrics.MetricRegistrar;
import io.borough.verticles.metrics.MetricSource;
import io.borough.verticles.raft.group.HostedGroup;
import io.borough.verticles.raft.group.HostedGroups;
import io.borough.verticles.raft.monitor.DeadLeaders;
import io.borough.verticles.raft.monitor.GroupMonitor;
import io.borough.verticles.raft.monitor.HangingLogs;
import io.borough.verticles.raft.monitor.LogKeeper;
import io.borough.verticles.raft.monitor.PeerReconnector;
import io.borough.verticles.raft.monitor.SpaceReclaimer;
import io.borough.verticles.raft.monitor.StepDownOnStall;
import io.borough.verticles.raft.monitor.StuckReplicas;
import io.borough.verticles.raft.server.RatisServer;
import io.borough.verticles.raft.server.RatisThreads;
import io.borough.verticles.raft.snapshot.SnapshotRateLimiter;
import io.borough.verticles.raft.snapshot.SnapshotResumer;
import io.borough.verticles.shard.CheckpointHandler;
import io.borough.verticles.shard.DeadlineSweep;
import io.borough.verticles.shard.MembershipChanges;
import io.borough.verticles.shard.RaftMetrics;
import io.borough.verticles.shard.ReadHandler;
import io.borough.verticles.shard.ReplicaHandler;
import io.borough.verticles.shard.ReplicaStatusQuery;
import io.borough.verticles.shard.ShardMetrics;
import io.borough.verticles.shard.WriteHandler;
import io.borough.verticles.shard.monitor.ConsistencyChecker;
import io.borough.verticles.shard.monitor.IsolatedLeaders;
import io.borough.verticles.shard.monitor.ReplicaPurges;
import io.borough.verticles.shard.monitor.StepDownOnStop;
import io.borough.verticles.shard.outbox.Courier;
import io.borough.verticles.shard.outbox.OutboxDriver;
import io.borough.verticles.shard.replica.ArcProposer;
import io.borough.verticles.shard.replica.DiskSpaceGuard;
import io.borough.verticles.shard.replica.FullDisks;
import io.borough.verticles.shard.replica.LeadershipTracker;
import io.borough.verticles.shard.replica.LeadershipTransfer;
import io.borough.verticles.shard.replica.PeerDirectory;
import io.borough.verticles.shard.replica.RaftConfig;
import io.borough.verticles.shard.replica.VoterClocks;
import io.borough.verticles.shard.task.TaskDriver;
import io.borough.verticles.shard.task.TaskFunctions;
import io.borough.verticles.shard.time.ClockLagProposer;
import io.borough.verticles.shard.time.DueAlarm;
import io.borough.verticles.shard.time.ExpiryDriver;
import io.borough.verticles.shard.time.TimerDriver;
import io.borough.verticles.statemachine.ShardStores;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftPeerId;
import org.slf4j.Logger;

/**
 * Runs Raft on this node: starts and stops the Ratis server, and connects its groups with the handlers of their
 * messages, {@link WriteHandler}, {@link ReadHandler}, {@link MembershipChanges} and {@link ReplicaHandler}.
 *
 * <p>Thread: one event loop, which alone accesses the fields of this class, of the handlers and of the groups. It never
 * blocks; {@code package-info} says how calls that may wait are made.
 */
public final class RaftVerticle extends VerticleBase implements MetricSource {
  private static final Logger LOG = EscapingLogger.of(RaftVerticle.class);
  private static final long SPACE_MS = 1_000;
  private static final long SNAPSHOT_TIMEOUT_MS = 60_000;
  private static final long STOP_TIMEOUT_MS = 30_000; // committed entries are applied before the server closes

  private final RaftConfig setup;
  private final Messenger messenger;
  private final ShardStores stores;
  private final PeerDirectory peers;
  private final RaftOptions options;
  private final Executor eventLoop = task -> context.runOnContext(now -> runUnlessStopped(task));
  private final RatisThreads workers;
  private final RatisThreads transferring; // waits for voters, which may hang, and holds up no write
  private final RatisThreads checkpointing; // waits for the disk, and holds up no write either
  private final DiskSpaceGuard space;
  private final SnapshotRateLimiter rate;
  private final SnapshotResumer resumer;
  private final LeadershipTracker leadership;
  private final ConsistencyChecker audit;
  private final RoutingTable routes;
  private final ArcProposer arcs;
  private final VoterClocks clocks;
  private final FullDisks fullDisks;
  private final ClockLagProposer lags;
  private final TimerDriver timers;
  private final OutboxDriver outboxes;
  private final TaskDriver tasks;
  private final RaftMetrics metrics = new RaftMetrics();
  private final ShardMetrics shards;

  private volatile RatisServer server; // null until it has started
  private volatile Running running; // null until the server has started
  private long watch = -1; // no timer: the ids of Vert.x begin at 0
  private long spaceWatch = -1;
  private long auditWatch = -1;
  private boolean stopped;

  /**
   * Creates the Raft verticle of a node.
   *
   * @param setup the node's identity, address, folder and options
   * @param stores opens the shards' stores; called on worker threads
   * @param peers finds the nodes of voters
   * @param routes receives the leaders of this node's groups
   * @param courier delivers the messages of turns
   * @param functions run the tasks of turns
   */
  public RaftVerticle(RaftConfig setup, Messenger messenger, ShardStores stores, PeerDirectory peers,
      RoutingTable routes, Courier courier, TaskFunctions functions) {
    this.setup = setup;
    this.messenger = messenger;
    this.stores = stores;
    this.peers = peers;
    this.options = setup.options();
    this.workers = new RatisThreads(setup.peerId());
    this.transferring = new RatisThreads(setup.peerId() + "-transfer");
    this.checkpointing = new RatisThreads(setup.peerId() + "-checkpoint");
    this.space = new DiskSpaceGuard(setup.minFreeBytes(), this::measureDisk);
    this.shards = new ShardMetrics(options.getElectionTimeoutMs());
    this.rate = new SnapshotRateLimiter(setup.snapshotBytesPerSecond(), setup.ticker());
    this.resumer = new SnapshotResumer(messenger, peers::busIdOf, eventLoop, this::verify);
    this.leadership = new LeadershipTracker(setup.nodeId(), messenger, routes, eventLoop);
    this.audit = new ConsistencyChecker(messenger, peers);
    this.routes = routes;
    this.arcs = new ArcProposer(routes, setup.features());
    this.clocks = new VoterClocks(messenger, peers, setup.clock());
    this.fullDisks = new FullDisks(messenger, peers, setup.ticker());
    this.lags = new ClockLagProposer(setup.features());
    this.timers = new TimerDriver((ms, task) -> vertx.setTimer(ms, timer -> runUnlessStopped(task)),
        new TimerDriver.OwnServices(messenger), watchMs(), setup.ticker());
    this.outboxes = new OutboxDriver(messenger, routes, courier,
        (ms, task) -> vertx.setTimer(ms, timer -> runUnlessStopped(task)), eventLoop, watchMs());
    this.tasks = new TaskDriver(messenger, functions,
        (ms, task) -> vertx.setTimer(ms, timer -> runUnlessStopped(task)), eventLoop, watchMs());
  }

  @Override
  public Future<?> start() {
    return workers
        .call(vertx, () -> RatisServer.start(setup, peers, rate, resumer, fullDisks::isHeldBack, this::streamEnded))
        .compose(started -> {
          server = started;
          routes.onRing(ring -> started.expectReplicas(options, setup.expectedReplicas(ring)));
          running = new Running();
          watch = vertx.setPeriodic(watchMs(), timer -> running.pollGroups());
          spaceWatch = vertx.setPeriodic(0, SPACE_MS, timer ->
              space.poll(context, () -> fullDisks.tell(space, running.groups.all())));
          auditWatch = vertx.setPeriodic(options.getAuditMs(), timer -> audit.poll(running.groups.all()));
          return messenger.handle(running.dispatcher());
        })
        .recover(failure -> stop().transform(closed -> Future.failedFuture(failure)));
  }

  /** Verifies a snapshot before it is sent: a spoilt block must not be copied, and stops the replica that has it. */
  private void verify(UUID groupId, Path snapshot) {
    try {
      stores.verify(snapshot);
    } catch (StorageException e) {
      eventLoop.execute(() -> running.groups.damaged(groupId, e));
      throw e;
    }
  }

  /** Returns the disk's free bytes, and notes its size. Runs on a worker. */
  private long measureDisk() throws IOException {
    FileStore disk = Files.getFileStore(setup.folder());
    metrics.setDiskBytes(disk.getTotalSpace());
    return disk.getUsableSpace();
  }

  /** Returns the time between two polls of the groups. */
  private long watchMs() {
    return DueAlarm.pollMs(options);
  }

  private void streamEnded(String peerId) {
    Running begun = running;
    if (begun != null) {
      begun.deadLeaders.streamEnded(peerId);
    }
  }

  private void runUnlessStopped(Runnable task) {
    if (!stopped) {
      task.run();
    }
  }

  /** Returns the port that Raft listens on. Known once the verticle is deployed. Any thread. */
  public int raftPort() {
    return server.port();
  }

  /** Returns the Ratis server, or null until it has started. Any thread. */
  RatisServer server() {
    return server;
  }

  /** Returns what a test controls this node's groups by. Known once the verticle is deployed. Any thread. */
  public RaftControl control() {
    return new RaftControl(context, server, running.groups);
  }

  @Override
  public void registerMetrics(MetricRegistrar registrar) {
    List.of(metrics, shards, space, rate, resumer, audit, timers.stats(), outboxes, tasks, server.streams())
        .forEach(owner -> owner.registerMetrics(registrar));
  }

  /** Returns the size and the lags of each shard that this node leads. Any thread that may wait. */
  public List<ShardFigures> ledShards() {
    return shards.figures();
  }

  /** Returns the stuck timers of the shards that this node leads. Any thread. */
  public Affected stuckTimers() {
    return timers.stats().stuck();
  }

  /** Returns the stuck tasks of the shards that this node leads. Any thread. */
  public Affected stuckTasks() {
    return tasks.stuck();
  }

  /** Returns the stuck queues of the shards that this node leads. Any thread. */
  public Affected stuckQueues() {
    return outboxes.stuckQueues();
  }

  /** Returns the dead letters of the shards that this node leads. Any thread. */
  public Affected deadLetters() {
    return outboxes.deadLetters();
  }

  /**
   * Waits until the other voters of this node's groups can commit without it, and transfers every leadership that
   * another node can take, before this node stops. Any thread.
   *
   * @return completes when that is done, or after {@code patienceMs} milliseconds
   */
  public Future<Void> retire(long patienceMs) {
    Promise<Void> retired = Promise.promise();
    context.runOnContext(now -> running.retire(patienceMs).onComplete(retired));
    return retired.future().timeout(patienceMs, TimeUnit.MILLISECONDS).otherwiseEmpty();
  }

  /**
   * Transfers every leadership at once, for a node whose event loops do not respond. Any thread; does not wait.
   */
  public void stepDownOnStall() {
    RatisServer leading = server;
    if (leading != null) {
      new StepDownOnStall(leading, transferring, options.getElectionTimeoutMs()).transferAll();
    }
  }

  @Override
  public Future<?> stop() {
    if (stopped) {
      return Future.succeededFuture();
    }
    stopped = true;
    vertx.cancelTimer(watch);
    vertx.cancelTimer(spaceWatch);
    vertx.cancelTimer(auditWatch);
    if (running != null) {
      running.stop();
    }
    RatisServer closing = server;
    Future<Void> closed = workers.call(vertx, () -> {
      if (closing != null) {
        closing.close();
      }
      return null;
    });
    workers.shutDown();
    transferring.shutDown();
    checkpointing.shutDown();
    return closed.timeout(STOP_TIMEOUT_MS, TimeUnit.MILLISECONDS);
  }

  /** Holds the groups and handlers of a started server, and acts on the events of the groups. */
  private final class Running implements HostedGroups.Observer {
    private final HostedGroups groups = new HostedGroups(server, stores, setup, clocks, space, leadership,
        (ms, task) -> vertx.setTimer(ms, timer -> runUnlessStopped(task)), eventLoop, workers, this);
    private final LeadershipTransfer transfers = new LeadershipTransfer(
        vertx, messenger, server.elections(), transferring, eventLoop, server.streams()::hurry, this::changed);
    private final MembershipChanges changes = new MembershipChanges(server, groups, transfers, eventLoop);
    private final WriteHandler writes = new WriteHandler(setup, groups, space, fullDisks, metrics);
    private final ReadHandler reads = new ReadHandler(messenger, peers, groups, setup.clock(), metrics,
        options.getMaxQueuedCommands(), Math.max(200, options.getElectionTimeoutMs()));
    private final ExpiryDriver expiries =
        new ExpiryDriver((ms, task) -> vertx.setTimer(ms, timer -> task.run()), setup.features(), watchMs());
    private final DeadlineSweep deadlines = new DeadlineSweep(vertx, writes, reads.barrier());
    private final ReplicaHandler replicas =
        new ReplicaHandler(vertx, groups, new ReplicaStatusQuery(messenger, peers));
    private final CheckpointHandler checkpoints = new CheckpointHandler(vertx, groups, setup.features(), checkpointing);
    private final DeadLeaders deadLeaders =
        new DeadLeaders(vertx, messenger, peers, groups::all, groups::of, server.elections(), eventLoop, workers);
    private final ReplicaPurges purges =
        new ReplicaPurges(vertx, setup, messenger, peers, groups, server.folders(), checkpointing, eventLoop);
    private final List<GroupMonitor> monitors = monitors(options.getElectionTimeoutMs());

    MessageDispatcher dispatcher() {
      return new MessageDispatcher(Service.RAFT)
          .refusing(() -> stopped ? ErrorCode.STOPPED.failure("this node is stopping") : null)
          .on(WriteRequest.class, writes::write)
          .on(BeginTurn.class, writes::begin)
          .on(EndTurn.class, writes::end)
          .on(TurnOutcomeRequest.class, writes::outcome)
          .on(HeldWriteRequest.class, writes::findHeld)
          .on(ReadRequest.class, reads::read)
          .on(ScanOpen.class, reads::read)
          .on(ExportOpen.class, reads::read)
          .on(FeedHeadRequest.class, reads::read)
          .on(FeedSnapshotOpen.class, reads::read)
          .on(ConfirmReads.class, reads::read)
          .on(TimersRequest.class, reads::read)
          .on(PartitionsRequest.class, reads::read)
          .on(ReleaseDue.class, due -> outboxes.releaseDue(due, groups.led(due, due.message().shard())))
          .on(OutboxRequest.class, reads::read)
          .on(DeadLettersRequest.class, reads::read)
          .on(StoredErasuresRequest.class, reads::read)
          .on(LogErasureStep.class, writes::logErasureStep)
          .on(PendingRequest.class, reads::read)
          .on(OutboxesRequest.class, reads::read)
          .on(TasksRequest.class, request -> tasks.list(request, groups))
          .on(ConfirmTerms.class, reads::confirmTerms)
          .on(DiskFull.class, fullDisks::note)
          .on(PreVoteRequest.class, deadLeaders::preVote)
          .on(OpenGroup.class, groups::open)
          .on(CloseGroup.class, groups::close)
          .on(ChangeGroup.class, changes::change)
          .on(TransferLeader.class, changes::transfer)
          .on(GroupsRequest.class, replicas::listGroups)
          .on(ReplicaRequest.class, replicas::describeReplica)
          .on(InfoRequest.class, replicas::describeShard)
          .on(DigestsRequest.class, replicas::digests)
          .on(PurgeRequest.class, purges::report)
          .on(WantEntry.class, purges::logEntry)
          .on(ReplicaDiverged.class, replicas::replicaDiverged)
          .on(SnapshotPartsRequest.class, replicas::prepareSnapshotParts)
          .on(HoldMessages.class, checkpoints::hold)
          .on(CheckpointRequest.class, checkpoints::checkpoint)
          .onBatchEnd(this::flush);
    }

    /**
     * Proposes the writes and begins the reads of a batch of messages, so that its writes share entries and its reads
     * share a round.
     */
    private void flush() {
      writes.flush();
      reads.barrier().flush();
      deadlines.watch();
    }

    /** Returns the monitors in the order in which they are polled. */
    private List<GroupMonitor> monitors(long electionTimeoutMs) {
      return List.of(
          open -> groups.poll(),
          metrics::poll,
          shards::poll,
          clocks::poll,
          GroupMonitor.ofEachGroup(List.of(
              this::changed, // Ratis reports most changes but not all
              group -> fullDisks.poll(group.groupId(), group.quorum(), voter -> group.keepsUp(voter, electionTimeoutMs),
                  group.stateMachine().footprint()),
              group -> group.checkMajority(electionTimeoutMs),
              arcs::poll,
              lags::poll,
              expiries::poll,
              group -> writes.poll(group, routes.isResting()),
              timers::poll)),
          timers::measure,
          open -> outboxes.measure(),
          open -> tasks.measure(),
          new IsolatedLeaders(messenger, peers, transfers, electionTimeoutMs),
          new PeerReconnector(peers, this::reconnect, rate::isSendingTo, electionTimeoutMs, setup.ticker()),
          new HangingLogs(vertx, server.elections(), workers, electionTimeoutMs, setup.ticker()),
          new StuckReplicas(vertx, messenger, peers, server.elections(), workers, reads.barrier()::hasReads,
              electionTimeoutMs),
          new LogKeeper(routes::ring, setup.keptLogBytes(), space::isNearlyFull, checkpointing),
          purges,
          new SpaceReclaimer(vertx, eventLoop, workers, space, group -> fullDisks.includesFull(group.quorum()),
              options.getReclaimMs(), setup.ticker()));
    }

    private void reconnect(RaftPeerId peer) {
      workers.call(vertx, () -> {
        server.reconnect(peer);
        return null;
      }).onFailure(cause -> LOG.warn("The connection to peer {} was not opened again: {}", peer, cause.toString()));
    }

    void pollGroups() {
      monitors.forEach(monitor -> monitor.poll(groups.all()));
    }

    Future<Void> retire(long patienceMs) {
      replicas.retire();
      return new StepDownOnStop(vertx, messenger, peers, transfers).of(groups.all(), patienceMs);
    }

    void stop() {
      deadlines.stop();
      outboxes.stop();
      tasks.stop();
      writes.stop();
      reads.barrier().stop();
    }

    @Override
    public void changed(HostedGroup group) {
      if (leadership.refresh(group)) {
        writes.leaderLost(group);
        reads.barrier().leaderLost(group);
      }
      if (group.isExpiring()) { // its callers wait for that
        expiries.poll(group);
      }
      if (group.isClosed()) {
        reads.barrier().closed(group);
      }
      outboxes.poll(group);
      tasks.poll(group);
    }

    @Override
    public void applied(HostedGroup group) {
      reads.barrier().applied(group);
    }

    @Override
    public void snapshotDue(HostedGroup group) {
      changes.snapshot(group, SNAPSHOT_TIMEOUT_MS);
    }

    @Override
    public void failed(HostedGroup group) {
      metrics.replicaFailed();
      reads.barrier().closed(group);
      group.executor().execute(() -> group.division().close());
    }

    @Override
    public void removed(HostedGroup group) {
      outboxes.remove(group);
      tasks.remove(group);
      writes.removed(group);
      reads.barrier().closed(group);
    }
  }
}
