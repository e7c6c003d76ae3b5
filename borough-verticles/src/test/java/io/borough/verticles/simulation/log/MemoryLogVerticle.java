package io.borough.verticles.simulation.log;

import io.borough.error.ErrorCode;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.message.PurgeReason;
import io.borough.impl.message.RaftMessages.OpenGroup;
import io.borough.impl.topology.RingNode;
import io.borough.impl.transport.Messenger;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.metrics.MetricRegistrar;
import io.borough.verticles.shard.ShardFeatures;
import io.borough.verticles.shard.ShardHost;
import io.borough.verticles.shard.ShardService;
import io.borough.verticles.shard.replica.PeerDirectory;
import io.borough.verticles.shard.replica.RaftConfig;
import io.borough.verticles.shard.replica.ShardLog;
import io.borough.verticles.shard.replica.ShardLogs;
import io.borough.verticles.shard.replica.ShardResources;
import io.borough.verticles.shard.write.WriteLoad;
import io.borough.verticles.simulation.log.RaftDisk.Position;
import io.borough.verticles.simulation.loop.Life;
import io.borough.verticles.statemachine.PurgeWait;
import io.borough.verticles.statemachine.ShardStores;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;

/** Takes the place of {@code RaftVerticle} in one life of a node: runs the real shards on logs in memory. */
final class MemoryLogVerticle extends VerticleBase implements ShardHost, ShardLogs {
  private static final int MAX_DISK_MS = 300;

  final SimulatedLogs logs;
  final Life life;
  final RaftConfig config;
  final RoutingTable routes;
  private final Messenger messenger;
  private final ShardStores stores;
  private final Supplier<ShardService> assembly;
  private final Map<UUID, MemoryLog> open = new LinkedHashMap<>();
  private ShardService shards;
  private boolean stopped;

  MemoryLogVerticle(SimulatedLogs logs, Life life, RaftConfig config, Messenger messenger, ShardStores stores,
      PeerDirectory peers, RoutingTable routes, ShardFeatures.Setup features) {
    this.logs = logs;
    this.life = life;
    this.config = config;
    this.routes = routes;
    this.messenger = messenger;
    this.stores = stores;
    ShardResources resources = new ShardResources(new WriteLoad(() -> 1, life.workers(), config.ticker()),
        () -> logs.freeBytes(config.nodeId()), logs.directBytes(config.nodeId()), this::onDisk,
        (name, task) -> logs.disks().whenAnswering(config.nodeId(), () -> life.workers().execute(task)));
    this.assembly =
        () -> new ShardService(context, config, messenger, peers, routes, features, this, resources);
  }

  @Override
  public Future<?> start() {
    shards = assembly.get();
    shards.start();
    return messenger.handle(shards.dispatcher());
  }

  @Override
  public Future<?> stop() {
    stopped = true;
    shards.stop();
    List.copyOf(open.keySet()).forEach(this::close);
    return Future.succeededFuture();
  }

  void onEventLoop(Runnable task) {
    context.runOnContext(now -> {
      if (!stopped) {
        task.run();
      }
    });
  }

  @Override
  public ShardLog open(OpenGroup request, boolean again, ShardLog.Listener listener) {
    if (stopped) {
      throw ErrorCode.STOPPED.failure("this node is stopping");
    } else if (logs.disks().refuses(config.nodeId())) {
      throw ErrorCode.STORAGE_FAILED.failure(Disks.FAULT);
    }
    RaftGroup group = logs.group(request.groupId(), request.shard());
    List<String> voters = request.initialPeers().stream().map(RingNode::peerId).toList();
    RaftDisk disk = group.diskOf(config.peerId());
    try {
      ReplicaFiles.adoptSeed(group, disk, folderOf(request.groupId()),
          voters.isEmpty() ? List.of(config.peerId()) : voters); // a restored group begins with one voter
      MemoryLog log = new MemoryLog(this, request.groupId(), group, voters,
          new ReplicaFiles(group, disk, stores, folderOf(request.groupId())), listener);
      open.put(request.groupId(), log);
      return log;
    } catch (RuntimeException e) { // placement would hide it by building the replica again
      group.world.fail(e);
      throw e;
    }
  }

  @Override
  public void prepareSeed(Path folder, long term) {} // the snapshot's name has the term

  @Override
  public void close(UUID groupId) {
    if (open.containsKey(groupId)) {
      open.remove(groupId).stop();
    }
  }

  @Override
  public void delete(UUID groupId, long term, long index) {
    logs.find(groupId).ifPresent(group -> group.delete(config.peerId(), new Position(term, index)));
    try {
      DurableFiles.delete(folderOf(groupId));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public PurgeWait waitsForClosed(UUID groupId) {
    return Files.exists(folderOf(groupId)) ? new PurgeWait(PurgeReason.NOT_OPEN) : null;
  }

  private Path folderOf(UUID groupId) {
    return config.folder().resolve(groupId.toString());
  }

  @Override
  public ShardService shards() {
    return shards;
  }

  @Override
  public void registerMetrics(MetricRegistrar registrar) {
    shards.registerMetrics(registrar);
    registrar.register("borough.disk.total.bytes", "The status of a node needs it", () -> Long.MAX_VALUE);
  }

  @Override
  public int raftPort() {
    return Math.max(1, config.raftPort());
  }

  @Override
  public void stepDownOnStall() {
    throw new UnsupportedOperationException("no watchdog runs in the simulation");
  }

  /** Runs work that waits for the disk. So the checkpoints of a backup lie far enough apart for messages to cross. */
  private void onDisk(Runnable work) {
    vertx.setTimer(1 + life.ticker().environment().random().nextInt(MAX_DISK_MS), due -> life.workers().execute(work));
  }
}
