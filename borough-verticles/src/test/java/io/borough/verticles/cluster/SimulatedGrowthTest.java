package io.borough.verticles.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.message.StatusMessages.SplitFigures;
import io.borough.impl.message.StatusMessages.StatusReply;
import io.borough.impl.message.StatusMessages.StatusRequest;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import io.borough.testing.NodeTest;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Nodes join a cluster of three nodes and three shards, and nobody asks for a split. */
@NodeTest
class SimulatedGrowthTest {
  private static final Duration SPLIT_AFTER = Duration.ofSeconds(40);
  private static final Buffer KEY = Buffer.buffer("key");

  @RegisterExtension
  final Scenario scenario = new Scenario();
  private SimulatedCluster cluster;

  private void start(int maxShards) {
    cluster = scenario.cluster().options(options ->
        options.setShards(3).getPlacement().setMaxShards(maxShards).setSplitAfterMs(SPLIT_AFTER.toMillis())).start(3);
  }

  private void join(int count) {
    cluster.await(Future.all(Stream.generate(() -> cluster.join().started()).limit(count).toList()));
  }

  private List<ShardId> dataShards() {
    return cluster.ring().shards().stream().map(RingShard::shard).filter(shard -> !shard.isSystem()).toList();
  }

  private SplitFigures figures() {
    SimulatedNode node = cluster.node(0);
    return cluster.await(node.call(borough ->
        node.messenger().<StatusReply>request(node.messenger().busId(), new StatusRequest(), 5_000))).split();
  }

  private void awaitLeaders(int count) {
    scenario.until(Duration.ofMinutes(5), () -> dataShards().size() == count && dataShards().stream()
        .map(cluster::leaderOf).filter(cluster.running()::contains).distinct().count() == count);
  }

  @Test
  void threeNodesGrowToSixAfterOneWaitAndAllSixLead() {
    start(64);
    SimulatedNode writer = cluster.node(0);
    List<String> names = IntStream.range(0, 30).mapToObj(i -> "p/" + i).toList();
    names.forEach(name -> cluster.await(writer.call(node -> node.partition(name).put(KEY, Buffer.buffer(name)))));
    long beganNanos = scenario.nanos();
    join(3);
    scenario.until(SPLIT_AFTER, () -> figures().waitsFor().equals("TIME"));

    cluster.runUntil("the first split", () -> cluster.ring().split().isOpen());
    assertThat(Duration.ofNanos(scenario.nanos() - beganNanos)).isGreaterThanOrEqualTo(SPLIT_AFTER);
    scenario.until(SPLIT_AFTER.minusSeconds(5), () -> dataShards().size() == 6);
    awaitLeaders(6);

    assertThat(figures()).isEqualTo(SplitFigures.NONE);
    for (String name : names) {
      Buffer read = cluster.await(cluster.node(5).call(node -> node.partition(name).get(KEY)));
      assertThat(read).hasToString(name);
    }
  }

  @Test
  void replacingANodeSplitsNothing() {
    start(64);
    join(1);
    cluster.awaitSettled();
    assertThat(figures().waitsFor()).isEqualTo("TIME");
    cluster.await(cluster.node(0).leave());
    cluster.runFor(SPLIT_AFTER.plusSeconds(5));

    assertThat(cluster.ring().split()).isEqualTo(RingSplit.NONE);
    assertThat(figures()).isEqualTo(SplitFigures.NONE);
  }

  @Test
  void splitsEndAtTheBoundAndTheStatusSaysSo() {
    start(4);
    join(2);
    awaitLeaders(4);
    cluster.runFor(Duration.ofSeconds(10));

    assertThat(dataShards()).hasSize(4);
    assertThat(figures().waitsFor()).isEqualTo("MAX_SHARDS");
  }

  @Test
  void anAbandonedSplitIsReportedAndRepeatedWhenItsNodeIsBack() {
    start(64);
    join(2);
    cluster.runUntil("the first split", () -> cluster.ring().split().isOpen());
    ShardId parent = cluster.ring().split().parent();
    SimulatedNode follower = cluster.ring().shard(parent).replicas().stream().map(cluster::node)
        .filter(node -> node != cluster.leaderOf(parent) && node != cluster.node(0)).findFirst().orElseThrow();
    follower.crash();
    scenario.until(Duration.ofMinutes(2), () -> figures().abandoned() != null);
    assertThat(figures().abandoned().failure()).isNotEmpty();
    assertThat(dataShards()).hasSize(3);

    cluster.await(follower.start());
    awaitLeaders(5);
    scenario.until(Duration.ofSeconds(10), () -> figures().equals(SplitFigures.NONE));
  }
}
