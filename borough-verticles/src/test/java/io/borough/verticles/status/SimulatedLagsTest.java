package io.borough.verticles.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.OutboxMessage;
import io.borough.Payload;
import io.borough.Turn;
import io.borough.impl.client.task.TaskSettings;
import io.borough.impl.message.StatusMessages.StatusReply;
import io.borough.impl.message.StatusMessages.StatusRequest;
import io.borough.info.RingInfo;
import io.borough.testing.NodeTest;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.verticles.status.ClusterStatus.BackupAge;
import io.borough.verticles.status.ClusterStatus.NodeReport;
import io.borough.verticles.status.Concern.Kind;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What the nodes report of falling behind where that takes several nodes or minutes, and what they leave out. */
@NodeTest
class SimulatedLagsTest {
  private static final Set<Kind> KINDS = EnumSet.range(Kind.CLOCK, Kind.LAGGING_VIEW);
  private static final Payload BODY = Payload.of("body");
  private static final Buffer KEY = Buffer.buffer("key");
  private static final Duration SOON = Duration.ofSeconds(5);

  @RegisterExtension
  final Scenario scenario = new Scenario();
  private final List<String> done = new ArrayList<>();
  private SimulatedCluster cluster;

  private void start(int nodes) {
    cluster = scenario.cluster().options(options -> options.setShards(1))
        .onStart(node -> Future.succeededFuture(node.borough().turns("p/*", this::turn))).start(nodes);
  }

  private Future<Payload> turn(Turn turn) {
    if (turn.timer() != null || turn.partition().equals("p/receiver")) {
      String partition = turn.partition();
      turn.onCommit(revision -> done.add(partition)); // a deposed leader may run the turn in vain
    } else {
      turn.put(KEY, KEY, SOON).setTimer("timer", SOON, BODY).sendAfter(SOON, "p/receiver", BODY);
    }
    return Future.succeededFuture();
  }

  private void planWork() {
    cluster.await(cluster.node(0).call(node -> node.request("p/sender", BODY)));
  }

  private List<Concern> concerns() {
    List<NodeReport> reports = cluster.running().stream().map(node -> new NodeReport(node.nodeId().text(),
        cluster.await(node.call(borough ->
            node.messenger().<StatusReply>request(node.messenger().busId(), new StatusRequest(), 5_000))), null))
        .toList();
    RingInfo ring = new RingInfo("name", "id", 1, 2, 13, List.of(), List.of(), false);
    return Attention.of(new ClusterStatus("a", 0, ring, 1, List.of(), reports,
            new BackupAge(false, 0, -1, false, false, false, null), List.of(), List.of(), TaskSettings.NONE))
        .stream().filter(each -> KINDS.contains(each.kind())).toList();
  }

  private void staysQuiet(int seconds) {
    for (int second = 0; second < seconds; second++) {
      assertThat(concerns()).isEmpty();
      cluster.runFor(Duration.ofSeconds(1));
    }
  }

  private static long offsetSeconds(SimulatedNode node) {
    long[] found = {Long.MIN_VALUE};
    node.shards().registerMetrics((name, description, value) ->
        found[0] = name.equals("borough.clock.offset.seconds") ? value.getAsLong() : found[0]);
    return found[0];
  }

  @Test
  void onlyTheNodeWhoseClockIsWrongIsNamedUntilItIsCorrected() {
    start(3);
    SimulatedNode wrong = cluster.node(1);
    wrong.skew(-20_500);
    staysQuiet(25);
    cluster.runFor(Duration.ofSeconds(20));

    assertThat(concerns()).singleElement().satisfies(item -> {
      assertThat(item.nodeId()).isEqualTo(wrong.nodeId().text());
      assertThat(item.message()).startsWith("The clock of " + wrong.nodeId().text() + " is 20 seconds behind");
    });
    assertThat(cluster.nodes()).map(SimulatedLagsTest::offsetSeconds).containsExactly(0L, -20L, 0L);

    wrong.skew(0);
    cluster.runFor(Duration.ofSeconds(1));
    staysQuiet(35);
  }

  @Test
  void refusalsOfAnotherNodesCallsCountWhereTheyAreRefused() {
    cluster = scenario.cluster().options(options -> options.setShards(1).setMaxRequestsInFlight(1)).onStart(node ->
        Future.succeededFuture(node.borough().turns("busy", turn -> Promise.<Payload>promise().future()))).start(3);
    SimulatedNode leader = cluster.leaderOf("busy");
    SimulatedNode caller = cluster.node(cluster.node(0) == leader ? 1 : 0);
    for (int second = 0; second < 10; second++) {
      Stream.of(1, 2, 3).forEach(call -> caller.call(node -> node.request("busy", BODY)));
      cluster.runFor(Duration.ofSeconds(1));
    }

    assertThat(concerns()).map(item -> item.kind() + " " + item.nodeId())
        .containsExactly("OVERLOAD " + leader.nodeId().text());
    cluster.runFor(Duration.ofSeconds(70));
    assertThat(concerns()).isEmpty();
  }

  @Test
  void clocksThatAreAllCorrectedAreNotComparedWithThatOfADeadNode() {
    start(3);
    cluster.runFor(Duration.ofSeconds(11));
    cluster.node(2).crash();
    cluster.node(1).crash();
    cluster.node(0).skew(60_000);

    staysQuiet(45);
  }

  @Test
  void workThatAnOutageOrAStallHasMadeLateIsNoItem() {
    start(3);
    planWork();
    cluster.nodes().forEach(SimulatedNode::crash);
    cluster.runFor(Duration.ofHours(1));
    cluster.await(Future.all(cluster.nodes().stream().map(SimulatedNode::start).toList()));
    staysQuiet(35);
    assertThat(done).containsExactlyInAnyOrder("p/sender", "p/receiver");

    planWork();
    cluster.nodes().forEach(SimulatedNode::pause);
    cluster.runFor(Duration.ofMinutes(2));
    cluster.nodes().forEach(SimulatedNode::resume);
    staysQuiet(35);
    assertThat(done).hasSize(4);
  }

  @Test
  void aStuckQueueIsNoBacklogAndHidesNoneOfAnotherQueue() {
    cluster = scenario.cluster().options(options -> options.setShards(1)).onStart(node ->
        Future.succeededFuture(node.borough().turns("p/*", turn -> {
          if (turn.partition().equals("p/receiver")) {
            return Future.failedFuture("the receiver is broken");
          }
          turn.send("p/receiver", BODY);
          return Future.succeededFuture();
        }))).start(1);
    planWork();
    cluster.runFor(OutboxMessage.STUCK_AGE.plusSeconds(10));
    assertThat(cluster.node(0).shards().features().stuckQueues().count()).isOne();
    assertThat(concerns()).isEmpty();

    cluster.await(cluster.node(0).call(node -> node.request("p/other", BODY)));
    cluster.runFor(Duration.ofSeconds(110));
    assertThat(concerns()).map(Concern::message).singleElement().asString().startsWith("The oldest message on ");
  }

  @Test
  void aShardThatCannotWriteFallsBehindWithTimersDelayedMessagesAndExpiry() {
    start(1);
    planWork();
    cluster.logs().slowSubmit(cluster.node(0).nodeId(), Duration.ofSeconds(110));
    staysQuiet(90);
    cluster.runFor(Duration.ofSeconds(10));

    assertThat(concerns()).map(Concern::message).zipSatisfy(List.of("timer", "delayed message", "expired entry"),
        (text, work) -> assertThat(text).startsWith("The oldest " + work + " on "));

    cluster.logs().slowSubmit(cluster.node(0).nodeId(), Duration.ZERO);
    cluster.runFor(Duration.ofMinutes(2));
    assertThat(concerns()).isEmpty();
  }
}
