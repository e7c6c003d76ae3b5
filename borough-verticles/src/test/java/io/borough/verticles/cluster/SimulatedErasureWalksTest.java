package io.borough.verticles.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.impl.node.AbstractNode;
import io.borough.impl.topology.OwnPartitions;
import io.borough.impl.topology.ShardId;
import io.borough.testing.NodeTest;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Which other shards the completion of an erasure asks. */
@NodeTest
class SimulatedErasureWalksTest {
  @RegisterExtension
  private final Scenario scenario = new Scenario();

  @Test
  void anErasureNeedsNoUnrelatedShardInAClusterThatHasNeverSplit() {
    SimulatedCluster cluster = scenario.cluster()
        .options(options -> options.setShards(3).setRedundancy(0).getRaft().setReclaimMs(500)).start(3);
    Borough borough = scenario.borough(cluster.addClient());
    SimulatedNode views = cluster.leaderOf(OwnPartitions.VIEWS.prefix());
    SimulatedNode unrelated = cluster.nodes().stream()
        .filter(node -> node != views && node != cluster.leaderOf(ShardId.SYSTEM)).findFirst().orElseThrow();
    assertThat(cluster.ring().shards()).anyMatch(row -> row.replicas().stream().allMatch(unrelated.nodeId()::equals));
    String name = Stream.iterate(0, i -> i + 1).map(i -> "order/" + i).filter(each -> cluster.leaderOf(each) == views)
        .findFirst().orElseThrow();
    unrelated.crash();

    borough.admin().erase(name);
    cluster.runFor(Duration.ofSeconds(40));

    assertThat(scenario.await(borough.admin().erasures(name)).get(0).remaining()).isEmpty();
  }

  @Test
  void aSplitIsFoundByACallerWhoseRingDoesNotKnowItYet() {
    SimulatedCluster cluster = scenario.cluster().options(options -> options.setShards(1)).start(3);
    SimulatedNode caller = cluster.addClient();
    scenario.await(caller.started());
    ShardId shard = ShardId.of(1);
    cluster.nodes().forEach(node -> cluster.network().slow(caller, node, Duration.ofSeconds(1)));

    Future<List<String>> left =
        caller.call(node -> ((AbstractNode) node).cluster().erasures(30_000).unpurgedSplits(shard));
    cluster.runFor(Duration.ofMillis(1));
    assertThat(scenario.await(cluster.split(shard)).failure()).isEmpty();
    cluster.node(2).crash(); // keeps the purges open

    assertThat(scenario.await(left)).isNotEmpty();
  }
}
