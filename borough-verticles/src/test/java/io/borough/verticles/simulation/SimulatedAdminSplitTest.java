package io.borough.verticles.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.impl.topology.ShardId;
import io.borough.info.ShardInfo;
import io.borough.testing.NodeTest;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the caller of {@code Admin.split} learns. */
@NodeTest
class SimulatedAdminSplitTest {
  private static SimulatedNode start(SimulatedCluster cluster) {
    cluster.options(options -> options.setShards(1).setRedundancy(2)).start(3);
    SimulatedNode client = cluster.addClient();
    cluster.await(client.started());
    return client;
  }

  private static Future<Integer> split(SimulatedNode client, int shard) {
    return client.call(node -> node.admin().split(shard));
  }

  private static BoroughException failure(SimulatedCluster cluster, Future<Integer> split) {
    cluster.runUntil("the end of the call", split::isComplete);
    assertThat(split.failed()).as("the split has failed").isTrue();
    return Failures.of(split.cause());
  }

  @Test
  void theCallReturnsTheNewShardWhenTheCallersRingHasBothArcs() {
    Simulation.run(cluster -> {
      SimulatedNode client = start(cluster);
      Future<List<ShardInfo>> after = client.call(node -> node.admin().split(1).expecting(child -> child == 2)
          .compose(child -> node.ring()).map(ring -> ring.shards()));
      cluster.runUntil("the open split", () -> client.routes().ring().split().isOpen());

      assertThat(cluster.await(client.call(Borough::ring)).shards()).map(ShardInfo::splitting)
          .containsExactly(false, true);
      assertThat(cluster.await(after)).noneMatch(ShardInfo::splitting).map(ShardInfo::arc)
          .containsExactly(null, new ShardInfo.Arc(0, Long.MAX_VALUE), new ShardInfo.Arc(Long.MIN_VALUE, -1));
    });
  }

  /** A refusal that was retried would split a shard twice for two operators who want one split. */
  @Test
  void aRefusalIsNotRetriedAndHasItsCause() {
    Simulation.run(cluster -> {
      SimulatedNode client = start(cluster);
      assertThat(failure(cluster, split(client, -1)).code()).isEqualTo(ErrorCode.NOT_FOUND);
      Future<Integer> first = split(client, 1);
      cluster.logs().slowApply(cluster.nodes().stream().filter(node -> node != cluster.leaderOf(ShardId.SYSTEM))
          .findFirst().orElseThrow().nodeId(), Duration.ofMillis(500)); // keeps the split open
      cluster.runUntil("the open split", () -> cluster.ring().split().isOpen());
      BoroughException refusal = failure(cluster, split(client, 1));

      assertThat(refusal.code()).isEqualTo(ErrorCode.UNAVAILABLE);
      assertThat(refusal).hasMessageContaining("shard 1 is being split");
      assertThat(cluster.await(first)).isEqualTo(2);
    });
  }

  @Test
  void theCallOutlivesTheCoordinatorAndTellsWhyTheSplitWasAbandoned() {
    Simulation.run(cluster -> {
      SimulatedNode client = start(cluster);
      SimulatedNode coordinator = cluster.leaderOf(ShardId.SYSTEM);
      Future<Integer> split = split(client, 1);
      cluster.runUntil("the open split", () -> coordinator.routes().ring().split().isOpen());
      coordinator.crash(); // perhaps before its reply, and before it has a seed

      BoroughException abandoned = failure(cluster, split);

      assertThat(abandoned.code()).isEqualTo(ErrorCode.UNAVAILABLE);
      assertThat(abandoned).hasMessageContaining("the split of shard 1 was abandoned: ");
      assertThat(cluster.ring().shards()).hasSize(2);
    });
  }
}
