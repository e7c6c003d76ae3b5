package io.borough.verticles.kit;

import static io.borough.testing.Futures.await;

import io.borough.Borough;
import io.borough.impl.async.NodeClock;
import io.borough.impl.node.ClientNode;
import io.borough.impl.node.OwnPlainVertx;
import io.borough.impl.transport.socket.SocketConfig;
import io.borough.info.NodeState;
import io.borough.info.RingInfo;
import io.borough.options.BoroughOptions;
import io.borough.options.PlacementOptions;
import io.borough.options.Role;
import io.borough.options.Transport;
import io.borough.testing.RunningTime;
import io.borough.verticles.NodeProvider;
import io.borough.verticles.raft.LogWorkers;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Several nodes in this JVM, each with its own Vert.x, ports and data folder.
 *
 * <p>Their options differ from a user's where that saves time: sockets connect them, a write does not wait for the
 * disk, and all shards may move at once. A test that is about one of these sets it. Their deadlines and their
 * failure detection follow the {@link RunningTime}. Thread: the test's.
 */
public final class LocalCluster implements BeforeAllCallback, AfterAllCallback, AutoCloseable {
  private static final long CALM_ELECTION_TIMEOUT_MS = 10_000;

  private final Path folder;
  private final List<Borough> nodes = new ArrayList<>();
  private Transport transport = Transport.SOCKETS;
  private int shards = BoroughOptions.DEFAULT_SHARDS;
  private long requestTimeoutMs = BoroughOptions.DEFAULT_REQUEST_TIMEOUT_MS;
  private boolean failsOver = true;
  private NodeClock clock = NodeClock.SYSTEM;

  static {
    LogWorkers.closeSoon();
  }

  /** No nodes yet; their data goes below {@code folder}. */
  public LocalCluster(Path folder) {
    this.folder = folder;
  }

  /**
   * Three nodes for all tests of a class, which has them in a static field with {@code @RegisterExtension}: they start
   * before the class's own preparations, and end after the last test.
   */
  public static LocalCluster ofThree() {
    return inTemporaryFolder();
  }

  /** No nodes yet; their data goes into a new temporary folder. */
  static LocalCluster inTemporaryFolder() {
    try {
      return new LocalCluster(Files.createTempDirectory("cluster"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Gives the nodes a user's default transport: the event bus over Hazelcast, unless they have certificates. */
  public LocalCluster onDefaultTransport() {
    transport = BoroughOptions.DEFAULT_TRANSPORT;
    return this;
  }

  /**
   * Gives the nodes an election timeout that outlasts a stall of several seconds, so that the leaders of a settled
   * cluster stay. The watchdogs' limits are multiples of it. A leader that stops still hands its shards over.
   */
  public LocalCluster withoutFailOver() {
    failsOver = false;
    return this;
  }

  /** Lets the time of the logs be the {@link RunningTime}, so that nothing expires during a stall. */
  public LocalCluster onRunningTime() {
    clock = RunningTime.CLOCK;
    return this;
  }

  /** Sets the number of shards. Each one is a Raft group to open, move and close on every node. */
  public LocalCluster withShards(int count) {
    shards = count;
    return this;
  }

  /** Sets the deadline of the nodes' calls. */
  public LocalCluster withRequestTimeoutMs(long timeoutMs) {
    requestTimeoutMs = timeoutMs;
    return this;
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    start(3);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    close();
  }

  /** Options of a node that joins the first, or founds when it is the first. */
  public BoroughOptions options(int index) {
    BoroughOptions options = new BoroughOptions().setDataDir(folder.resolve("node-" + index).toString());
    options.setTransport(transport).setShards(shards).setRequestTimeoutMs(requestTimeoutMs).getRaft().setFsync(false);
    options.getPlacement().setTickMs(100).setMaxMovesPerNode(PlacementOptions.DEFAULT_MAX_MOVES_PER_CLUSTER);
    if (!failsOver) {
      options.getRaft().setElectionTimeoutMs(CALM_ELECTION_TIMEOUT_MS);
    }
    if (!nodes.isEmpty()) {
      RingInfo ring = await(nodes.get(0).ring());
      options.setBase(ring.nodes().stream().map(node -> node.host() + ":" + node.port()).toList());
    }
    return options;
  }

  /** Starts so many nodes, the first before the others, and waits until the cluster is settled. */
  public LocalCluster start(int count) {
    if (nodes.isEmpty()) {
      add(options(0));
    }
    List<Future<?>> joins = new ArrayList<>();
    while (nodes.size() < count) {
      Borough node = create(null, options(nodes.size()), clock);
      nodes.add(node);
      joins.add(node.start());
    }
    await(Future.join(joins));
    awaitSettled();
    return this;
  }

  /** Starts one more node. */
  public Borough add(BoroughOptions options) {
    return add(null, options);
  }

  /** Starts one more node on a Vert.x, which the caller closes after the cluster; null for one of the node's own. */
  public Borough add(Vertx vertx, BoroughOptions options) {
    Borough node = create(vertx, options, clock);
    await(node.start());
    nodes.add(node);
    return node;
  }

  /** Creates a client of the nodes, which the caller starts and stops. */
  public Borough client() {
    return create(null, new BoroughOptions().setRole(Role.CLIENT).setTransport(transport)
        .setBase(options(0).getBase()).setRequestTimeoutMs(requestTimeoutMs), clock);
  }

  /**
   * Creates a node whose ticker is the running time; a client on the event bus has the machine's.
   *
   * @param vertx null for a Vert.x of the node's own, which a client always has
   */
  static Borough create(Vertx vertx, BoroughOptions options, NodeClock clock) {
    if (options.getRole() != Role.CLIENT) {
      return NodeProvider.dataNode(vertx, options, RunningTime.TICKER, clock);
    }
    BoroughOptions own = new BoroughOptions(options).validate();
    return SocketConfig.isWanted(own, true)
        ? new ClientNode(new OwnPlainVertx().withTracing(own.isTracing()), own, RunningTime.TICKER, clock)
        : Borough.create(own);
  }

  public Borough node(int index) {
    return nodes.get(index);
  }

  public List<Borough> nodes() {
    return nodes;
  }

  /** Waits until each node knows all of them, every shard has its replicas and its leader, and nothing moves. */
  public void awaitSettled() {
    try {
      Awaitility.await().atMost(120, TimeUnit.SECONDS).until(() -> nodes.stream().allMatch(node -> {
        RingInfo ring = await(node.ring());
        return ring.isSettled()
            && ring.nodes().stream().filter(each -> each.state() == NodeState.UP).count() == nodes.size();
      }));
    } catch (ConditionTimeoutException e) {
      throw new AssertionError("not settled: " + nodes.stream().map(node -> await(node.ring()).toJson()).toList(), e);
    }
  }

  @Override
  public void close() {
    Future.join(nodes.stream().map(Borough::stop).toList()).toCompletionStage().toCompletableFuture().join();
    delete(folder);
  }

  /** Deletes a folder with all that is in it. */
  public static void delete(Path folder) {
    try (Stream<Path> paths = Files.walk(folder)) {
      for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(path);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
