package io.borough.verticles.simulation.cluster;

import io.borough.Borough;
import io.borough.error.ErrorCode;
import io.borough.impl.message.RingMessages.RingReply;
import io.borough.impl.message.SplitMessages.SplitRequest;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import io.borough.options.BoroughOptions;
import io.borough.options.PlacementOptions;
import io.borough.options.Role;
import io.borough.options.Transport;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.net.HostAddress;
import io.borough.verticles.simulation.log.SimulatedLogs;
import io.borough.verticles.simulation.loop.World;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Real nodes in one {@link World}, which found and join their cluster as users' nodes do.
 *
 * <p>{@link #start}, {@link #await}, {@link #awaitSettled}, {@link #runFor} and {@link #runUntil} run the world, so
 * only a script calls them. The other methods may also be called from a task.
 */
public final class SimulatedCluster implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofMinutes(5);
  private static final Duration POLL = Duration.ofMillis(50);
  private static final Path MEMORY = Path.of("/dev/shm");
  private static final long MIN_MEMORY_BYTES = 1L << 30; // a container has 64 MiB by default
  private static final String HOST = HostAddress.textOf(InetAddress.getLoopbackAddress());
  private static final int PORTS = 7_000; // no port is bound
  private static final int RAFT_PORTS = 8_000;

  private final World world;
  private final Path folder;
  private final String prefix; // of the names of its machines
  private final List<SimulatedNode> machines = new ArrayList<>();
  private final List<Consumer<BoroughOptions>> settings = new ArrayList<>();
  private final List<Function<SimulatedNode, Future<?>>> deployments = new ArrayList<>();
  private final Network network;
  private final SimulatedLogs logs;
  private final SimulatedTarget target;
  private Release release = new Release(FeatureLevel.NEWEST, 0);
  private Ring ring;
  private int joined;
  private SimulatedCluster successor; // null for none

  /**
   * What nodes show of an earlier release, although they run this build.
   *
   * @param featureLevel the highest that they announce
   * @param foundingLevel the level that the id of a new cluster has; 0 for its founder's
   */
  public record Release(int featureLevel, int foundingLevel) {}

  /** Creates a cluster without nodes. The caller closes the world after it. */
  public SimulatedCluster(World world) {
    this(world, createFolder(), "");
  }

  private SimulatedCluster(World world, Path folder, String prefix) {
    this.world = world;
    this.folder = folder;
    this.prefix = prefix;
    this.target = new SimulatedTarget(world);
    this.network = new Network(world, machines);
    this.logs = new SimulatedLogs(world, (from, to, arrival) -> network.send(node(from), node(to), arrival));
  }

  /** Creates a folder whose path is equally long in every run, since the messages of failures may contain it. */
  private static Path createFolder() {
    boolean inMemory = Files.isWritable(MEMORY) && MEMORY.toFile().getUsableSpace() >= MIN_MEMORY_BYTES;
    Path parent = inMemory ? MEMORY : Path.of(System.getProperty("java.io.tmpdir"));
    try {
      return Files.createDirectory(parent.resolve("borough-simulation-" + UUID.randomUUID()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Adds a change to the options of every later start of a data node or a client. */
  public SimulatedCluster options(Consumer<BoroughOptions> change) {
    settings.add(change);
    return this;
  }

  /** Adds deployments to every later start of a data node. */
  public SimulatedCluster onStart(Function<SimulatedNode, Future<?>> deploy) {
    deployments.add(deploy);
    return this;
  }

  /** Sets the release of every later start of a data node. A cluster that replaces this one has the newest. */
  public SimulatedCluster running(Release next) {
    release = next;
    return this;
  }

  Release runningRelease() {
    return release;
  }

  BoroughOptions optionsOf(SimulatedNode node) {
    BoroughOptions options = new BoroughOptions().setShards(2).setStartTimeoutMs(TimeUnit.HOURS.toMillis(1));
    options.getStorage().setMinFreeBytes(0).setWriteBufferBytes(8 << 20);
    // No pace follows the sizes of RocksDB's files, which differ between machines.
    options.getStorage().setScrubBytesPerSecond(0);
    options.getBackup().setBytesPerSecond(0);
    options.getPlacement().setMaxMovesPerNode(PlacementOptions.DEFAULT_MAX_MOVES_PER_CLUSTER);
    settings.forEach(change -> change.accept(options));
    options.setTransport(Transport.SOCKETS).setHost(HOST).setHttpPort(-1)
        .setBase(nodes().stream().filter(other -> other != node).map(other -> HOST + ":" + other.port()).toList());
    return node.isClient() ? options.setRole(Role.CLIENT) : options.setDataDir(node.folder().toString())
        .setPort(node.port()).setRaftPort(node.port() - PORTS + RAFT_PORTS);
  }

  Future<?> deploy(SimulatedNode node) {
    return Future.all(deployments.stream().map(deploy -> deploy.apply(node)).toList());
  }

  /** Starts a founder and then the other nodes, and runs until the cluster is settled. */
  public SimulatedCluster start(int count) {
    await(join().started());
    await(Future.all(Stream.generate(() -> join().started()).limit(count - 1).toList()));
    awaitSettled();
    return this;
  }

  /**
   * Ends all processes, and returns a cluster without nodes that has the same options, deployments and folder. It is
   * closed with this one.
   */
  public SimulatedCluster replace() {
    release();
    successor = new SimulatedCluster(world, folder, prefix + "r");
    successor.settings.addAll(settings);
    successor.deployments.addAll(deployments);
    return successor;
  }

  /** Returns the data folder of the node that starts first, into which a backup may be restored. */
  public Path firstDataFolder() {
    return folder.resolve(prefix + "n1");
  }

  /** Begins to start a data node with an empty folder. */
  public SimulatedNode join() {
    joined++;
    return add(new SimulatedNode(this, prefix + "n" + joined, PORTS + joined));
  }

  /** Begins to start a client. */
  public SimulatedNode addClient() {
    return add(new SimulatedNode(this, prefix + "c" + (clients().size() + 1), 0));
  }

  private SimulatedNode add(SimulatedNode node) {
    machines.add(node);
    node.start();
    return node;
  }

  /** Returns all data nodes and clients, also those that have left. */
  public List<SimulatedNode> machines() {
    return List.copyOf(machines);
  }

  /** Returns the data nodes that have not left, also those that do not run. */
  public List<SimulatedNode> nodes() {
    return machines.stream().filter(node -> !node.isClient() && !node.hasLeft()).toList();
  }

  /** Returns the data nodes that are {@link SimulatedNode#isUp up}. */
  public List<SimulatedNode> running() {
    return nodes().stream().filter(SimulatedNode::isUp).toList();
  }

  public List<SimulatedNode> clients() {
    return machines.stream().filter(SimulatedNode::isClient).toList();
  }

  public SimulatedNode node(int index) {
    return nodes().get(index);
  }

  /** Returns the node that has an id, also if it has left. */
  public SimulatedNode node(NodeId id) {
    for (SimulatedNode node : machines) {
      if (id.equals(node.nodeId())) {
        return node;
      }
    }
    throw new IllegalArgumentException("no node has the id " + id);
  }

  /** Returns the newest ring that a running node knows, or knew at an earlier call. */
  public Ring ring() {
    for (SimulatedNode node : running()) {
      Ring known = node.routes().ring();
      ring = ring == null || known.epoch() > ring.epoch() ? known : ring;
    }
    return ring;
  }

  public ShardId shardOf(String partition) {
    return ring().shardOf(partition).shard();
  }

  /** Returns the leader of a shard's newest term, or null. */
  public SimulatedNode leaderOf(ShardId shard) {
    NodeId leader = logs.leaderOf(shard);
    return leader == null ? null : node(leader);
  }

  public SimulatedNode leaderOf(String partition) {
    return leaderOf(shardOf(partition));
  }

  /** Has a voter stand for election now. */
  public void elect(ShardId shard, SimulatedNode candidate) {
    logs.elect(shard, candidate.nodeId());
  }

  /** Asks the coordinator once to split a shard. Completes when a running node knows how the split has ended. */
  public Future<RingSplit> split(ShardId shard) {
    SimulatedNode coordinator = leaderOf(ShardId.SYSTEM);
    if (coordinator == null || !coordinator.isUp()) {
      return Future.failedFuture(ErrorCode.NO_QUORUM.failure("the system shard has no leader"));
    }
    return coordinator.call(node -> coordinator.messenger().<RingReply>request(coordinator.messenger().busId(),
            new SplitRequest(shard, coordinator.life().ticker().environment().uuid()), 10_000))
        .compose(begun -> Future.future(ended -> awaitEnd(begun.ring().split(), ended)));
  }

  private void awaitEnd(RingSplit split, Promise<RingSplit> ended) {
    Ring now = ring();
    if (now.epoch() < split.number() || now.split().isOpen(split.number())) {
      world.after(POLL.toNanos() / 10, () -> awaitEnd(split, ended));
    } else if (now.split().number() == split.number()) {
      ended.complete(now.split());
    } else {
      boolean hasChild = now.shards().stream().anyMatch(row -> row.groupId().equals(split.groupId()));
      ended.complete(split.ended(hasChild ? "" : "a later split has followed it"));
    }
  }

  public <T> T await(Future<T> future) {
    return world.await(future, PATIENCE);
  }

  public void runFor(Duration time) {
    world.runFor(time);
  }

  /** Runs until a condition holds, which is checked after every task, and fails after five virtual minutes. */
  public void runUntil(String what, BooleanSupplier condition) {
    if (!world.runUntil(condition, PATIENCE)) {
      throw new AssertionError("seed " + world.seed() + " has waited in vain for " + what);
    }
  }

  /** Runs until every running node knows the newest ring, in which each shard has its replicas and its leader. */
  public void awaitSettled() {
    long endMs = world.nowMs() + PATIENCE.toMillis();
    while (!running().stream().allMatch(this::isSettled)) {
      if (world.nowMs() > endMs) {
        throw new AssertionError("seed " + world.seed() + " has not settled: " + ring() + "; the nodes know "
            + running().stream().map(this::describeRing).distinct().toList());
      }
      runFor(POLL);
    }
  }

  private boolean isSettled(SimulatedNode node) {
    return await(node.call(Borough::ring).map(known -> known.isSettled() && known.epoch() == ring().epoch())
        .otherwise(false));
  }

  private String describeRing(SimulatedNode node) {
    return await(node.call(Borough::ring).map(known -> known.toJson().encode()).otherwise(Throwable::toString));
  }

  public World world() {
    return world;
  }

  public Network network() {
    return network;
  }

  public SimulatedTarget target() {
    return target;
  }

  public SimulatedLogs logs() {
    return logs;
  }

  /** Returns the folder that holds the nodes' folders and whatever else a run writes, until the cluster is closed. */
  public Path folder() {
    return folder;
  }

  private void release() {
    machines.stream().filter(SimulatedNode::isAlive).forEach(SimulatedNode::release);
    if (successor != null) {
      successor.release();
    }
  }

  @Override
  public void close() {
    try {
      release();
    } finally {
      LocalCluster.delete(folder);
    }
  }
}
