package io.borough.verticles.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.impl.message.erasure.ErasureMessages.ErasureList;
import io.borough.impl.node.AbstractNode;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.OwnPartitions;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import io.borough.testing.NodeTest;
import io.borough.verticles.simulation.CalmPhase;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.verticles.statemachine.SeedFolder;
import io.vertx.core.Future;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which other shards the completion of an erasure asks. */
@NodeTest
class SimulatedErasureWalksTest {
  @RegisterExtension
  private final Scenario scenario = new Scenario();

  private static String inShard(SimulatedCluster cluster, ShardId shard) {
    return Stream.iterate(0, i -> i + 1).map(i -> "order/" + i).filter(each -> cluster.shardOf(each).equals(shard))
        .findFirst().orElseThrow();
  }

  private void assertErases(SimulatedCluster cluster, Borough borough, String name) {
    borough.admin().erase(name);
    cluster.runFor(Duration.ofSeconds(40));
    assertThat(scenario.await(borough.admin().erasures(name)).get(0).remaining()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anErasureNeedsNoNodeThatHasNeverHadItsPartition(boolean splits) {
    SimulatedCluster cluster = scenario.cluster()
        .options(options -> options.setShards(3).setRedundancy(0).getRaft().setReclaimMs(500)).start(3);
    Borough borough = scenario.borough(cluster.addClient());
    SimulatedNode views = cluster.leaderOf(OwnPartitions.VIEWS.prefix());
    SimulatedNode unrelated = cluster.nodes().stream()
        .filter(node -> node != views && node != cluster.leaderOf(ShardId.SYSTEM)).findFirst().orElseThrow();
    ShardId lost = cluster.ring().shards().stream().filter(row -> row.replicas().equals(List.of(unrelated.nodeId())))
        .findFirst().orElseThrow().shard();
    if (splits) {
      assertThat(scenario.await(cluster.split(lost)).failure()).isEmpty();
    }
    unrelated.crash();

    assertErases(cluster, borough, inShard(cluster, cluster.shardOf(OwnPartitions.VIEWS.prefix())));
  }

  @Test
  void anErasureNeedsNoShardThatHasPurgedItsPartitionAlsoAfterARestart() {
    SimulatedCluster cluster =
        scenario.cluster().options(options -> options.setShards(1).getRaft().setReclaimMs(500)).start(1);
    Borough borough = scenario.borough(cluster.addClient());
    ShardId parent = ShardId.of(1);
    for (int splits = 0; splits < 2; splits++) {
      assertThat(scenario.await(cluster.split(parent)).failure()).isEmpty();
    }
    new CalmPhase(cluster).verify();
    scenario.await(cluster.node(0).stop());
    scenario.await(cluster.node(0).start());
    cluster.node(0).messenger()
        .loseReplies(reply -> reply instanceof ErasureList list && !list.shard().equals(parent));

    assertErases(cluster, borough, inShard(cluster, parent));
  }

  /** The node cannot delete the seed, because a folder has the name of its file. */
  @Test
  void theSeedOfAnotherShardsSplitHoldsUpNoErasure() throws IOException {
    SimulatedCluster cluster =
        scenario.cluster().options(options -> options.setShards(2).getRaft().setReclaimMs(500)).start(1);
    Borough borough = scenario.borough(cluster.addClient());
    RingSplit split = scenario.await(cluster.split(ShardId.of(2)));
    new CalmPhase(cluster).verify();
    Files.createDirectories(new SeedFolder(cluster.node(0).folder().resolve("shards"), split.number(), split.groupId())
        .path().resolve("first-voters/blocked"));

    assertErases(cluster, borough, inShard(cluster, ShardId.of(1)));
  }

  @Test
  void aSplitIsFoundByACallerWhoseRingDoesNotKnowItYet() {
    SimulatedCluster cluster = scenario.cluster().options(options -> options.setShards(1)).start(3);
    SimulatedNode caller = cluster.addClient();
    scenario.await(caller.started());
    ShardId shard = ShardId.of(1);
    Arc arc = cluster.ring().arcOf(shard);
    cluster.nodes().forEach(node -> cluster.network().slow(caller, node, Duration.ofSeconds(1)));

    Future<List<String>> left =
        caller.call(node -> ((AbstractNode) node).cluster().erasures(30_000).unpurgedSplits(arc));
    cluster.runFor(Duration.ofMillis(1));
    assertThat(scenario.await(cluster.split(shard)).failure()).isEmpty();
    cluster.node(2).crash(); // keeps the purges open

    assertThat(scenario.await(left)).isNotEmpty();
  }
}
