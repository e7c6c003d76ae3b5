package io.borough.verticles.kit;

import static io.borough.testing.Futures.await;

import io.borough.Borough;
import io.borough.info.NodeState;
import io.borough.info.RingInfo;
import io.borough.info.ShardInfo;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.options.SecurityOptions;
import io.borough.options.Transport;
import io.borough.verticles.raft.append.SharedStreams;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/**
 * {@code borough node} processes that are one cluster, each with a data folder and a gateway. Their placement looks
 * around more often than by default, so that tests wait less. Thread: the test's.
 */
public final class ForkedCluster implements AutoCloseable {
  private static final long SETTLE_SECONDS = 120;
  private static final int LOG_LINES = 30;

  /** The system property {@code borough.nodeFlags} adds flags, such as another collector, with blanks between them. */
  private static final List<String> JVM_FLAGS = List.of(("-Xmx256m -D" + SharedStreams.PROPERTY + "="
      + SharedStreams.Mode.ofJvm() + " " + System.getProperty("borough.nodeFlags", "")).strip().split("\\s+"));

  private final Path folder;
  private final List<String> flags;
  private final List<ForkedNode> nodes = new ArrayList<>();
  private final List<Borough> clients = new ArrayList<>();
  private final JsonObject common = JsonObject.of("placement", JsonObject.of("tickMs", 100)); // every node's options
  private final List<String> jvmFlags = new ArrayList<>(JVM_FLAGS);
  private boolean onSockets;
  private int made;

  /**
   * No nodes yet.
   *
   * @param folder what the nodes keep goes below
   * @param flags of {@code borough node}, for each of them
   */
  public ForkedCluster(Path folder, String... flags) {
    this.folder = folder;
    this.flags = List.of(flags);
  }

  /** Connects the nodes and clients by sockets, which saves each start the time that Hazelcast takes. */
  public ForkedCluster onSockets() {
    onSockets = true;
    common.put("transport", Transport.SOCKETS.name());
    return this;
  }

  /** Runs the nodes without assertions, as in production, for a test that measures them. */
  public ForkedCluster measured() {
    jvmFlags.add("-da:io.borough...");
    return this;
  }

  /** Gives the nodes another heap than 256 MiB. */
  public ForkedCluster withHeapMib(int mib) {
    jvmFlags.add("-Xmx" + mib + "m");
    return this;
  }

  /** Sets a group of the nodes' options, as in their file. */
  public ForkedCluster with(String group, JsonObject options) {
    common.put(group, options);
    return this;
  }

  /** Sets the nodes' election timeout. */
  public ForkedCluster withElectionTimeoutMs(long timeoutMs) {
    common.put("raft", JsonObject.of("electionTimeoutMs", timeoutMs));
    return this;
  }

  /** Sets after how long the ring marks an unreachable node as DOWN, and its replicas are replaced. */
  public ForkedCluster withDownAfterMs(long afterMs) {
    common.getJsonObject("placement").put("downAfterMs", afterMs).put("replaceAfterMs", afterMs);
    return this;
  }

  /** Starts so many nodes, the first before the others, and waits until the cluster is settled. */
  public ForkedCluster start(int count) {
    return start(Stream.generate(this::make).limit(count).toList());
  }

  /** Starts these nodes, the first before the others, and waits until the cluster is settled. */
  public ForkedCluster start(List<ForkedNode> made) {
    launch(made.get(0)).awaitReady();
    List<ForkedNode> others = made.subList(1, made.size());
    others.forEach(this::launch);
    others.forEach(ForkedNode::awaitReady);
    awaitSettled();
    return this;
  }

  /** Makes a node in a folder of its own, not launched yet, with these flags besides the cluster's. */
  public ForkedNode make(String... more) {
    return make(common, more);
  }

  /** Makes a node with a certificate, and so with sockets. */
  public ForkedNode make(SecurityOptions security) {
    return make(common.copy().put("security", security.toJson()));
  }

  private ForkedNode make(JsonObject config, String... more) {
    try {
      Path own = Files.createDirectories(folder.resolve("node-" + made++));
      Path options = Files.writeString(own.resolve("options.json"), config.encode());
      List<String> all = new ArrayList<>(List.of("--http-port", "0", "--config", options.toString()));
      all.addAll(flags);
      all.addAll(Arrays.asList(more));
      return new ForkedNode(own, jvmFlags, all);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Makes a node that should hold so many times the replicas of another. */
  public ForkedNode makeWithWeight(int weight) {
    return make(common.copy().put("weight", weight));
  }

  /** Begins to start a node that joins the first one, or founds the cluster when it is the first. */
  public ForkedNode launch(ForkedNode node) {
    nodes.add(node);
    return nodes.size() == 1 ? node.launch() : node.launch("--base", nodes.get(0).address());
  }

  /** Returns the nodes, for the test to change when one has left. */
  public List<ForkedNode> nodes() {
    return nodes;
  }

  public ForkedNode node(int index) {
    return nodes.get(index);
  }

  /** Returns the node that leads a shard; waits until a leader is known. */
  public ForkedNode leaderOf(int shard) {
    return Awaitility.await().atMost(60, TimeUnit.SECONDS).until(() -> {
      RingInfo ring = nodes.stream().filter(ForkedNode::isAlive).findFirst().orElseThrow().api().ring();
      String leader = ring.shards().stream().filter(each -> each.shard() == shard).findFirst().orElseThrow().leader();
      return nodes.stream().filter(node -> node.nodeId().equals(leader)).findFirst().orElse(null);
    }, leader -> leader != null);
  }

  /** Waits until each node that runs knows all that run, every shard has its replicas and leader, and nothing moves. */
  public ForkedCluster awaitSettled() {
    try {
      Awaitility.await().atMost(SETTLE_SECONDS, TimeUnit.SECONDS).until(() -> {
        List<ForkedNode> alive = nodes.stream().filter(ForkedNode::isAlive).toList();
        return alive.stream().allMatch(node -> {
          RingInfo ring = node.api().ring();
          return ring.isSettled()
              && ring.nodes().stream().filter(each -> each.state() == NodeState.UP).count() == alive.size();
        });
      });
      return this;
    } catch (ConditionTimeoutException e) {
      List<ForkedNode> alive = nodes.stream().filter(ForkedNode::isAlive).toList();
      throw new AssertionError(Stream.concat(alive.stream().map(ForkedCluster::reportOf),
          alive.stream().map(ForkedCluster::lastLinesOf)).collect(Collectors.joining("\n", "not settled:\n", "")), e);
    }
  }

  private static String reportOf(ForkedNode node) {
    RingInfo ring = node.api().ring();
    return node.nodeId() + " sees epoch " + ring.epoch() + ", "
        + ring.nodes().stream().map(each -> each.nodeId() + " " + each.state()).toList() + ", "
        + ring.shards().stream().map(ShardInfo::toJson).toList();
  }

  /** Returns the end of a node's log without stack traces, so that a report that is cut short shows every node. */
  private static String lastLinesOf(ForkedNode node) {
    List<String> lines = node.errors().lines().filter(line -> !line.startsWith("\t"))
        .filter(line -> !line.contains("Failed appendEntries") && !line.contains("ServerNotReadyException")).toList();
    return "log of " + node.nodeId() + ":\n"
        + String.join("\n", lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size()));
  }

  /** Starts a client of the cluster in this JVM, which stops with the cluster at the latest. */
  public Borough client(BoroughOptions options) {
    options.getSecurity().setInsecure(true); // the nodes may be in network namespaces
    if (onSockets) {
      options.setTransport(Transport.SOCKETS);
    }
    Borough client = Borough.create(
        options.setRole(Role.CLIENT).setBase(nodes.stream().map(ForkedNode::address).toList()));
    clients.add(client);
    await(client.start());
    return client;
  }

  /** Launches those that do not run, waits until all serve, and until the cluster is settled. */
  public ForkedCluster restore() {
    List<ForkedNode> ended = nodes.stream().filter(node -> !node.isAlive()).toList();
    ended.forEach(ForkedNode::launch);
    ended.forEach(ForkedNode::awaitReady);
    return awaitSettled();
  }

  /** Fails as {@link ForkedNode#assertNoThreadWasBlocked} does. */
  public void assertNoThreadWasBlocked() {
    nodes.forEach(ForkedNode::assertNoThreadWasBlocked);
  }

  /** Stops the clients, kills the nodes, also those that are paused, and deletes what they kept. */
  @Override
  public void close() {
    try {
      clients.forEach(client -> await(client.stop()));
    } finally {
      ForkedNode.killAll(nodes);
      nodes.forEach(ForkedNode::keepLog);
      LocalCluster.delete(folder);
    }
  }
}
