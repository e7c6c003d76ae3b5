package io.borough.verticles.simulation.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.impl.topology.BusId;
import io.borough.testing.UnitTest;
import io.borough.verticles.simulation.loop.World;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each fault of the simulated cluster has its effect: a fault without one would let every seed pass. */
@UnitTest
class SimulatedClusterTest {
  private static final String PARTITION = "p";
  private static final Buffer KEY = Buffer.buffer("k");

  private final World world = new World(1);
  private final SimulatedCluster cluster = new SimulatedCluster(world).options(options -> options.setShards(1));
  private SimulatedNode client;

  @BeforeEach
  void start() {
    client = cluster.start(3).addClient();
    cluster.await(client.started());
    cluster.await(put(client, "first"));
  }

  @AfterEach
  void close() {
    cluster.close();
    world.close();
    assertThat(cluster.folder()).doesNotExist();
  }

  @Test
  void aWriteOutlivesACrashOfAllNodesAndAnOpenCallEndsWithItsNode() {
    Future<?> open = put(cluster.node(0), "never sent");
    cluster.nodes().forEach(SimulatedNode::crash);
    cluster.await(Future.all(cluster.nodes().stream().map(SimulatedNode::start).toList()));
    assertThat(Failures.of(open.cause()).code()).isEqualTo(ErrorCode.CONNECTION_LOST);
    assertThat(get(client)).isEqualTo("first");
  }

  @Test
  void aCutOfOneWayHoldsTheReplyBackButNotTheWrite() {
    SimulatedNode leader = cluster.leaderOf(PARTITION);
    cluster.nodes().forEach(node -> cluster.network().cut(node, client));
    Future<?> written = put(client, "second");
    cluster.runFor(Duration.ofSeconds(1));
    assertThat(get(leader)).isEqualTo("second");
    assertThat(written.isComplete()).isFalse();
    cluster.network().heal();
    cluster.await(written);
  }

  @Test
  void aLeaderThatIsIsolatedOrPausedIsReplacedAndGivenUpAndComesBack() {
    for (Consumer<SimulatedNode> fault : List.<Consumer<SimulatedNode>>of(cluster.network()::isolate,
        SimulatedNode::pause)) {
      SimulatedNode leader = cluster.leaderOf(PARTITION);
      String instance = leader.messenger().busId().instance();
      fault.accept(leader);
      cluster.runUntil("the loss of the peer", () -> !client.messenger().nodes().contains(instance));
      cluster.await(put(client, instance));
      assertThat(cluster.leaderOf(PARTITION)).isNotSameAs(leader);
      leader.resume();
      cluster.network().heal();
      cluster.awaitSettled();
      assertThat(get(leader)).isEqualTo(instance);
    }
  }

  @Test
  void theMessengerNoticesLostFrames() {
    Future<BusId> broken =
        client.call(node -> Future.future(seen -> client.messenger().onLinkBroken(seen::tryComplete)));
    cluster.network().setLoss(1);
    Future<?> written = put(client, "second");
    cluster.runFor(Duration.ofMillis(10));
    cluster.network().calm();
    cluster.await(Future.all(broken, written));
    assertThat(get(client)).isEqualTo("second");
  }

  @Test
  void nodesJoinLeaveAndRestartInOrder() {
    SimulatedNode founder = cluster.node(0);
    SimulatedNode joined = cluster.join();
    cluster.await(joined.started());
    cluster.await(founder.leave());
    assertThat(founder.isAlive()).isFalse();
    assertThat(cluster.nodes()).hasSize(3).doesNotContain(founder);
    assertThat(cluster.ring().shardOf(PARTITION).replicas()).contains(joined.nodeId());
    cluster.await(joined.stop().compose(stopped -> joined.start()));
    assertThat(get(joined)).isEqualTo("first");
  }

  private static Future<?> put(SimulatedNode through, String value) {
    return through.call(node -> node.partition(PARTITION).put(KEY, Buffer.buffer(value)));
  }

  private String get(SimulatedNode through) {
    return cluster.await(through.call(node -> node.partition(PARTITION).get(KEY))).toString();
  }
}
