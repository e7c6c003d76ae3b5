package io.borough.verticles.raft;

import io.borough.error.StorageException;
import io.borough.impl.async.Ticks;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.error.Failures;
import io.borough.impl.memory.MemoryPlan;
import io.borough.impl.message.RaftMessages.PreVoteRequest;
import io.borough.impl.message.RaftMessages.SnapshotPartsReply;
import io.borough.impl.message.RaftMessages.SnapshotPartsRequest;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.Messenger;
import io.borough.options.RaftOptions;
import io.borough.verticles.metrics.MetricRegistrar;
import io.borough.verticles.net.DedicatedThread;
import io.borough.verticles.raft.group.HostedGroup;
import io.borough.verticles.raft.group.HostedGroups;
import io.borough.verticles.raft.monitor.CopyKeeper;
import io.borough.verticles.raft.monitor.DeadLeaders;
import io.borough.verticles.raft.monitor.GroupMonitor;
import io.borough.verticles.raft.monitor.HangingLogs;
import io.borough.verticles.raft.monitor.LogKeeper;
import io.borough.verticles.raft.monitor.LongElections;
import io.borough.verticles.raft.monitor.PeerReconnector;
import io.borough.verticles.raft.monitor.SpaceReclaimer;
import io.borough.verticles.raft.monitor.StepDownOnStall;
import io.borough.verticles.raft.monitor.StuckReplicas;
import io.borough.verticles.raft.server.RatisServer;
import io.borough.verticles.raft.server.RatisThreads;
import io.borough.verticles.raft.snapshot.SnapshotRateLimiter;
import io.borough.verticles.raft.snapshot.SnapshotResumer;
import io.borough.verticles.raft.snapshot.SnapshotStore;
import io.borough.verticles.shard.ShardFeatures;
import io.borough.verticles.shard.ShardHost;
import io.borough.verticles.shard.ShardService;
import io.borough.verticles.shard.replica.PeerDirectory;
import io.borough.verticles.shard.replica.RaftConfig;
import io.borough.verticles.shard.replica.ShardResources;
import io.borough.verticles.shard.time.DueAlarm;
import io.borough.verticles.shard.write.WriteLoad;
import io.borough.verticles.statemachine.ShardStores;
import io.netty.util.internal.PlatformDependent;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Runs Raft on this node: starts and stops the Ratis server, hosts the {@link ShardService} on its groups, and
 * watches them where Ratis does not.
 *
 * <p>Thread: one event loop, which alone accesses the fields of this class, of the handlers and of the groups. It never
 * blocks; {@code package-info} says how calls that may wait are made.
 */
public final class RaftVerticle extends VerticleBase implements ShardHost {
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
  private final SnapshotRateLimiter rate;
  private final SnapshotResumer resumer;
  private final RoutingTable routes;
  private final ShardFeatures.Setup features;

  private volatile RatisServer server; // null until it has started
  private volatile Running running; // null until the server has started
  private long watch = -1; // no timer: the ids of Vert.x begin at 0
  private volatile long diskBytes;
  private boolean stopped;

  /**
   * Creates the Raft verticle of a node.
   *
   * @param setup the node's identity, address, folder and options
   * @param stores opens the shards' stores; called on worker threads
   * @param peers finds the nodes of voters
   * @param routes receives the leaders of this node's groups
   * @param features is passed on to the features of the shards
   */
  public RaftVerticle(RaftConfig setup, Messenger messenger, ShardStores stores, PeerDirectory peers,
      RoutingTable routes, ShardFeatures.Setup features) {
    this.setup = setup;
    this.messenger = messenger;
    this.stores = stores;
    this.peers = peers;
    this.options = setup.options();
    this.workers = new RatisThreads(setup.peerId());
    this.transferring = new RatisThreads(setup.peerId() + "-transfer");
    this.checkpointing = new RatisThreads(setup.peerId() + "-checkpoint");
    this.rate = new SnapshotRateLimiter(setup.snapshotBytesPerSecond(), setup.ticker());
    this.resumer = new SnapshotResumer(messenger, peers::busIdOf, eventLoop, this::verify);
    this.routes = routes;
    this.features = features;
  }

  @Override
  public Future<?> start() {
    return workers
        .call(vertx, () -> RatisServer.start(setup, peers, rate, resumer, this::isHeldBack, this::streamEnded))
        .compose(started -> {
          server = started;
          routes.onRing(ring -> started.expectReplicas(options, setup.expectedReplicas(ring)));
          running = new Running();
          running.shards.start();
          watch = Ticks.every(vertx, setup.ticker(), DueAlarm.pollMs(options), timer -> running.pollGroups());
          return messenger.handle(running.shards.dispatcher()
              .on(PreVoteRequest.class, running.deadLeaders::preVote)
              .on(SnapshotPartsRequest.class, running::prepareSnapshotParts));
        })
        .recover(failure -> stop().transform(closed -> Future.failedFuture(failure)));
  }

  /** Verifies a snapshot before it is sent: a spoilt block must not be copied, and stops the replica that has it. */
  private void verify(UUID groupId, Path snapshot) {
    try {
      stores.verify(snapshot);
    } catch (StorageException e) {
      eventLoop.execute(() -> running.damaged(groupId, e));
      throw e;
    }
  }

  /** Returns the disk's free bytes, and notes its size. Runs on a worker. */
  private long measureDisk() throws IOException {
    FileStore disk = Files.getFileStore(setup.folder());
    diskBytes = disk.getTotalSpace();
    return disk.getUsableSpace();
  }

  private boolean isHeldBack(UUID groupId, String peerId) {
    return shards().fullDisks().isHeldBack(groupId, peerId);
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

  @Override
  public ShardService shards() {
    return running.shards;
  }

  @Override
  public int raftPort() {
    return server.port();
  }

  /** Returns the Ratis server, or null until it has started. Any thread. */
  RatisServer server() {
    return server;
  }

  /** Returns what a test controls this node's groups by. Known once the verticle is deployed. Any thread. */
  public RaftControl control() {
    return new RaftControl(context, server, shards());
  }

  @Override
  public void registerMetrics(MetricRegistrar registrar) {
    registrar.register("borough.disk.total.bytes", "Size of the disk of the data folder", () -> diskBytes);
    List.of(shards(), rate, resumer, server.streams()).forEach(owner -> owner.registerMetrics(registrar));
  }

  @Override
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
    if (running != null) {
      running.shards.stop();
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

  /** Holds the shards and the monitors of a started server. */
  private final class Running {
    private final ShardService shards = new ShardService(context, setup, messenger, peers, routes, features,
        new HostedGroups(server, stores, setup, eventLoop, workers, transferring),
        new ShardResources(new WriteLoad(WriteLoad::ofProcessors, workers, setup.ticker()),
            RaftVerticle.this::measureDisk, PlatformDependent.maxDirectMemory(), checkpointing,
            (name, task) -> DedicatedThread.start(Thread::new, name, task)));
    private final DeadLeaders deadLeaders =
        new DeadLeaders(vertx, messenger, peers, this::groups, this::group, server.elections(), eventLoop, workers);
    private final List<GroupMonitor> monitors = monitors(options.getElectionTimeoutMs());

    private List<HostedGroup> groups() {
      return shards.replicas().all().stream().map(HostedGroup::of).toList();
    }

    private HostedGroup group(UUID groupId) {
      return HostedGroup.of(shards.replicas().of(groupId));
    }

    /** Returns the monitors in the order in which they are polled. */
    private List<GroupMonitor> monitors(long electionTimeoutMs) {
      return List.of(
          new PeerReconnector(peers, server::redial, electionTimeoutMs, setup.ticker()),
          new LongElections(electionTimeoutMs, setup.ticker()),
          new HangingLogs(vertx, server.elections(), workers, electionTimeoutMs, setup.ticker()),
          new StuckReplicas(vertx, messenger, peers, server.elections(), workers,
              group -> shards.readsWait(group.groupId()), electionTimeoutMs),
          new LogKeeper(routes::ring, setup.keptLogBytes(), shards.space()::isNearlyFull, checkpointing),
          new CopyKeeper(shards.space(), MemoryPlan.of(setup.ticker())),
          new SpaceReclaimer(vertx, eventLoop, workers, shards.space(),
              group -> shards.fullDisks().includesFull(group.quorum()), options.getReclaimMs(), setup.ticker()));
    }

    void pollGroups() {
      List<HostedGroup> open = groups();
      monitors.forEach(monitor -> monitor.poll(open));
    }

    /** Stops the replica whose snapshot is damaged, unless it is the only one. */
    void damaged(UUID groupId, StorageException cause) {
      HostedGroup group = group(groupId);
      if (group != null) {
        group.stateMachine().health().readFailed(cause);
      }
    }

    /** Replies with the files that this node has already received of a snapshot that is about to be sent. */
    void prepareSnapshotParts(Inbound<SnapshotPartsRequest> message) {
      SnapshotPartsRequest parts = message.message();
      HostedGroup group = group(parts.groupId());
      if (group == null || group.isClosed()) {
        message.reply(new SnapshotPartsReply(List.of()));
        return;
      }
      vertx.executeBlocking(() -> group.stateMachine().received().prepare(parts, roomFor(parts, group)), false)
          .onSuccess(linked -> message.reply(new SnapshotPartsReply(linked)))
          .onFailure(failure -> message.fail(Failures.of(failure)));
    }

    /** Returns the bytes that a snapshot may take. Ratis stores nothing of one whose entries the replica has. */
    private long roomFor(SnapshotPartsRequest parts, HostedGroup group) throws IOException {
      boolean needed = SnapshotStore.indexOf(parts.snapshot()) > group.stateMachine().appliedIndex();
      return needed ? measureDisk() : Long.MAX_VALUE;
    }
  }
}
