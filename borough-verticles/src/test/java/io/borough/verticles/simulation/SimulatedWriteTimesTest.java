package io.borough.verticles.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Change;
import io.borough.ChangeOptions;
import io.borough.impl.message.RaftMessages.TermsConfirmed;
import io.borough.testing.NodeTest;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A new leader's first write is not dated early: a restore to a time before the write would include it. */
@NodeTest
class SimulatedWriteTimesTest {
  private static final Buffer KEY = Buffer.buffer("k");
  private static final Buffer BRIEF = Buffer.buffer("brief");

  @RegisterExtension
  final Scenario scenario = new Scenario();

  private final List<Change> changes = new ArrayList<>();
  private SimulatedCluster cluster;
  private List<SimulatedNode> withoutClocks = List.of();

  @BeforeEach
  void start() {
    cluster = scenario.cluster().onStart(node -> {
      node.messenger().loseReplies(reply -> withoutClocks.contains(node)
          && reply instanceof TermsConfirmed clock && clock.confirmed().isEmpty());
      return Future.succeededFuture();
    }).start(3);
    SimulatedNode client = cluster.addClient();
    cluster.await(client.started());
    cluster.await(client.call(node -> node.partition("a").changes(new ChangeOptions()).handler(changes::add)
        .started()));
    cluster.runFor(Duration.ofSeconds(1));
    cluster.await(put(client));
  }

  @Test
  void afterAnOutageOfAllNodes() {
    restartOnly(cluster.nodes());
    checkTimeOfPut();
  }

  @Test
  void twoOfThreeNodesWhoseClocksDisagreeTakeWrites() {
    cluster.node(0).skew(3_600_000);
    restartOnly(cluster.nodes().subList(0, 2));
    withoutClocks = List.of();
    Instant sent = scenario.now();
    cluster.await(put(cluster.leaderOf("a")));
    assertThat(scenario.now()).as("after the waits of at most two leaders").isBefore(sent.plusSeconds(5));
  }

  /** The log's clock stands still for ten seconds, and then goes on from before the outage. */
  @Test
  void aLeaderWithoutAMedianDatesWritesByItsOwnClock() {
    restartOnly(cluster.nodes());
    for (int second = 0; second < 14; second++) {
      checkTimeOf(scenario.now(), put(cluster.node(0)));
      cluster.runFor(Duration.ofSeconds(1));
    }
  }

  @Test
  void theOwnClockOfSuchALeaderEndsNoTimeToLive() {
    cluster.await(cluster.leaderOf("a").call(node -> node.partition("a").put(BRIEF, KEY, Duration.ofMinutes(30))));
    cluster.nodes().forEach(node -> node.skew(3_600_000));
    restartOnly(cluster.nodes());
    Instant later = scenario.now().plusSeconds(3_600);
    assertThat(timeOf(cluster.await(put(cluster.node(0))))).isAfterOrEqualTo(later);
    cluster.runFor(Duration.ofSeconds(15));
    Buffer kept = cluster.await(cluster.node(0).call(node -> node.partition("a").get(BRIEF)));
    assertThat(kept).isEqualTo(KEY);
  }

  @Test
  void aLeaderWithAWrongClockDatesWritesByTheMedian() {
    SimulatedNode leader = cluster.leaderOf("a");
    leader.skew(3_600_000);
    checkTimeOf(scenario.now(), put(leader));
  }

  private void restartOnly(List<SimulatedNode> nodes) {
    cluster.nodes().forEach(SimulatedNode::crash);
    cluster.runFor(Duration.ofMinutes(1));
    withoutClocks = nodes;
    cluster.await(Future.all(nodes.stream().map(SimulatedNode::start).toList()));
    scenario.until(Duration.ofSeconds(30), () -> cluster.leaderOf("a") != null);
  }

  private static Future<Long> put(SimulatedNode at) {
    return at.call(node -> node.partition("a").put(KEY, KEY));
  }

  private void checkTimeOfPut() {
    Instant sent = scenario.now();
    Future<Long> put = put(cluster.leaderOf("a"));
    cluster.runFor(Duration.ofMillis(300)); // a lost question is repeated within 1.25 s, so the clocks come in time
    withoutClocks = List.of();
    checkTimeOf(sent, put);
  }

  private void checkTimeOf(Instant sent, Future<Long> put) {
    long revision = cluster.await(put);
    Instant acknowledged = scenario.now();
    assertThat(timeOf(revision)).isBetween(sent.minusSeconds(1), acknowledged.plusSeconds(1));
  }

  private Instant timeOf(long revision) {
    cluster.runUntil("the change", () -> changes.stream().anyMatch(change -> change.revision() == revision));
    return changes.get(changes.size() - 1).time();
  }
}
