package io.borough.verticles.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Payload;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.ShardId;
import io.borough.info.NodeState;
import io.borough.options.RequestOptions;
import io.borough.testing.FunctionHandler;
import io.borough.testing.NodeTest;
import io.borough.verticles.simulation.cluster.Network;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Who is served while two nodes cannot reach each other, and how often the leaderships move meanwhile. */
@NodeTest
class SimulatedBrokenLinksTest {
  private static final Buffer KEY = Buffer.buffer("k");
  private static final long MAX_PAUSE_MS = 8_000;
  private static final long EXPELLED_AFTER_MS = 5_000; // Hazelcast's patience
  private static final long FAULT_MS = 30_000; // a node that the coordinator has lost is DOWN by then
  private static final Duration STEP = Duration.ofMillis(50);

  @RegisterExtension
  final Scenario scenario = new Scenario();

  private final List<Caller> callers = new ArrayList<>();
  private final Map<ShardId, List<SimulatedNode>> leaders = new HashMap<>(); // in the order in which they have led
  private SimulatedCluster cluster;
  private Network network;

  /** What is broken between two nodes. */
  enum Break { ALL, ONE_WAY, BUS_PORT, RAFT_PORT }

  @ParameterizedTest
  @CsvSource({"3, ALL", "3, ONE_WAY", "3, BUS_PORT", "3, RAFT_PORT", "4, ALL", "5, ALL"})
  void everyNodeIsServedWhileOneLinkIsBroken(int nodes, Break broken) {
    start(nodes);
    SimulatedNode one = cluster.leaderOf(ShardId.SYSTEM);
    SimulatedNode other = cluster.node(nodes - 1) == one ? cluster.node(0) : cluster.node(nodes - 1);
    callFrom(cluster.machines());
    switch (broken) {
      case ALL -> cut(one, other);
      case ONE_WAY -> network.cut(other, one);
      case BUS_PORT -> network.cutBus(one, other);
      default -> network.cutLogs(one, other);
    }
    run(FAULT_MS);

    assertServed(1);
    assertThat(cluster.ring().nodes()).allMatch(node -> node.state() == NodeState.UP);
    healAndAwaitBalance();
  }

  /** Hazelcast's master expels the other end of its broken link, which then only Raft reaches. */
  @ParameterizedTest
  @CsvSource({"3, true", "3, false", "5, true"})
  void theOthersAreServedWhileTheMasterHasExpelledANode(int nodes, boolean expelledCoordinates) {
    start(nodes);
    SimulatedNode coordinator = cluster.leaderOf(ShardId.SYSTEM);
    SimulatedNode other = allBut(coordinator).get(0);
    SimulatedNode expelled = expelledCoordinates ? coordinator : other;
    callFrom(cluster.machines().stream().filter(node -> node != expelled).toList());
    cut(coordinator, other);
    run(EXPELLED_AFTER_MS);
    network.cutBus(expelled);
    run(FAULT_MS);

    assertServed(nodes == 3 ? 1 : 3); // a shard without the expelled node returns to the master, and is balanced
    assertThat(cluster.ring().nodes())
        .allMatch(node -> (node.state() == NodeState.DOWN) == node.nodeId().equals(expelled.nodeId()));
    healAndAwaitBalance();
  }

  /** The master's vote is out of reach, so the expelled node's own vote elects its successor. */
  @Test
  void anExpelledNodeThatWinsAnElectionHandsOver() {
    start(3);
    SimulatedNode expelled = cluster.leaderOf("a");
    callFrom(allBut(expelled));
    cut(allBut(expelled).get(0), expelled);
    network.cutBus(expelled);
    run(FAULT_MS / 2);
    ShardId shard = cluster.shardOf("a");
    for (int tries = 0; tries < 20 && cluster.leaderOf(shard) != expelled; tries++) {
      cluster.elect(shard, expelled); // it loses while it lacks an entry
      run(STEP.toMillis());
    }
    assertThat(cluster.leaderOf(shard)).isSameAs(expelled);
    run(FAULT_MS / 2);

    assertServed(3);
  }

  @Test
  void anExpelledNodeAnswersItsOwnLongRequestAndThenHandsOver() {
    start(3);
    SimulatedNode leader = cluster.leaderOf("a");
    Promise<Payload> reply = Promise.promise();
    cluster.await(leader.call(node -> FunctionHandler.deploy(node, request -> reply.future())));
    Future<Payload> call =
        leader.call(node -> node.request("a", Payload.of(null), new RequestOptions().setTimeoutMs(FAULT_MS)));
    callFrom(allBut(leader));
    run(1_000);
    cut(leader, allBut(leader).get(0));
    network.cutBus(leader);
    run(5_000);
    assertThat(cluster.leaderOf("a")).isSameAs(leader);
    reply.complete(Payload.of("done"));
    run(FAULT_MS / 2);

    assertThat(cluster.await(call).body(String.class)).isEqualTo("done");
    assertServed(1);
  }

  @Test
  void aLongRequestWhoseOwnLinkIsIntactEndsBeforeTheHandOver() {
    start(3);
    SimulatedNode leader = cluster.leaderOf("a");
    SimulatedNode middle = allBut(leader).get(1);
    Promise<Payload> reply = Promise.promise();
    cluster.await(leader.call(node -> FunctionHandler.deploy(node, request -> reply.future())));
    Future<Payload> call =
        middle.call(node -> node.request("a", Payload.of(null), new RequestOptions().setTimeoutMs(FAULT_MS)));
    callFrom(List.of(leader, middle));
    run(1_000);
    cut(leader, allBut(leader).get(0));
    run(FAULT_MS / 2);
    assertThat(cluster.leaderOf("a")).isSameAs(leader);
    reply.complete(Payload.of("done"));
    run(FAULT_MS / 2);

    assertThat(cluster.await(call).body(String.class)).isEqualTo("done");
    assertThat(cluster.leaderOf("a")).isSameAs(middle);
    assertServed(1);
  }

  @Test
  void theLeadershipsStayWhileALinkComesAndGoes() {
    start(3);
    callFrom(cluster.machines());
    for (int round = 0; round < 6; round++) {
      cut(cluster.node(0), cluster.node(1));
      run(6_000);
      network.heal();
      run(5_000);
    }

    assertServed(1);
    healAndAwaitBalance();
  }

  /** That node would refuse the requests of all callers. */
  @Test
  void aNodeWithoutTheActorsGetsNoLeadershipForItsLinks() {
    start(3);
    allBut(cluster.node(2)).forEach(node -> cluster.await(node.call(borough ->
        Future.succeededFuture(borough.turns("a", turn -> Future.succeededFuture(Payload.of(null)))))));
    cluster.runFor(Duration.ofSeconds(15)); // the planner's patience with a node that lacks actors
    awaitBalance();
    SimulatedNode leader = cluster.leaderOf("a");
    cut(cluster.node(0), cluster.node(1));
    run(FAULT_MS / 2);

    assertThat(leaders.get(cluster.shardOf("a"))).containsExactly(leader);
  }

  /** No voter reaches that host, so a hand-over would gain nothing. */
  @Test
  void aSilentHostMovesOnlyItsOwnLeaderships() {
    start(3);
    SimulatedNode silent = cluster.node(2);
    callFrom(allBut(silent));
    network.isolate(silent);
    run(FAULT_MS);

    assertServed(2); // an election, and the balancing when the node is DOWN
    leaders.values().stream().filter(each -> each.get(0) != silent).forEach(each -> assertThat(each).hasSize(1));
    healAndAwaitBalance();
  }

  private void start(int nodes) {
    cluster = scenario.cluster().options(options -> options.setShards(nodes)).start(nodes);
    network = cluster.network();
    cluster.await(cluster.addClient().started());
    awaitBalance();
  }

  private List<SimulatedNode> allBut(SimulatedNode node) {
    return cluster.nodes().stream().filter(each -> each != node).toList();
  }

  private void cut(SimulatedNode one, SimulatedNode other) {
    network.cut(one, other);
    network.cut(other, one);
  }

  private void healAndAwaitBalance() {
    network.heal();
    scenario.until(Duration.ofSeconds(10),
        () -> cluster.ring().nodes().stream().allMatch(node -> node.state() == NodeState.UP));
    cluster.runFor(Duration.ofSeconds(1));
    awaitBalance();
    assertThat(leaders.values().stream().map(each -> each.get(0))).containsAll(cluster.nodes());
  }

  private void awaitBalance() {
    scenario.until(Duration.ofSeconds(25), () -> cluster.ring().shards().stream()
        .allMatch(row -> row.replicas().get(0).equals(cluster.logs().leaderOf(row.shard()))));
    leaders.clear();
    noteLeaders();
  }

  private void callFrom(List<SimulatedNode> nodes) {
    cluster.ring().shards().stream().map(RingShard::shard).filter(shard -> !shard.isSystem()).forEach(shard -> {
      String partition = IntStream.iterate(0, each -> each + 1).mapToObj(each -> "p" + each)
          .filter(name -> cluster.shardOf(name).equals(shard)).findFirst().orElseThrow();
      nodes.forEach(node -> callers.add(new Caller(node, partition)));
    });
  }

  private void run(long ms) {
    for (long passed = 0; passed < ms; passed += STEP.toMillis()) {
      callers.forEach(Caller::poll);
      cluster.runFor(STEP);
      noteLeaders();
    }
  }

  private void noteLeaders() {
    for (RingShard row : cluster.ring().shards()) {
      SimulatedNode leader = cluster.leaderOf(row.shard());
      List<SimulatedNode> before = leaders.computeIfAbsent(row.shard(), first -> new ArrayList<>());
      if (leader != null && (before.isEmpty() || before.get(before.size() - 1) != leader)) {
        before.add(leader);
      }
    }
  }

  private void assertServed(int maxLeaderChanges) {
    callers.forEach(caller -> assertThat(caller.pauseMs)
        .as("the longest pause of %s for shard %s, with the leaders %s", caller.node,
            cluster.shardOf(caller.partition), leaders).isLessThanOrEqualTo(MAX_PAUSE_MS));
    assertThat(leaders).allSatisfy((shard, each) -> assertThat(each).hasSizeLessThanOrEqualTo(1 + maxLeaderChanges));
  }

  /** Writes and then reads a partition twice a second, and measures the longest time without a success. */
  private final class Caller {
    private final SimulatedNode node;
    private final String partition;
    private long servedMs = cluster.world().nowMs();
    private long pauseMs;
    private boolean open;

    Caller(SimulatedNode node, String partition) {
      this.node = node;
      this.partition = partition;
    }

    void poll() {
      long sinceMs = cluster.world().nowMs() - servedMs;
      pauseMs = Math.max(pauseMs, sinceMs);
      if (!open && sinceMs >= 500) {
        open = true;
        node.call(borough -> borough.partition(partition).put(KEY, KEY)
                .compose(revision -> borough.partition(partition).get(KEY)))
            .onSuccess(read -> servedMs = cluster.world().nowMs())
            .onComplete(ended -> open = false);
      }
    }
  }
}
