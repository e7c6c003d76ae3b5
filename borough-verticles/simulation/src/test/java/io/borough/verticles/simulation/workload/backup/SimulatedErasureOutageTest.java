package io.borough.verticles.simulation.workload.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.impl.topology.ShardId;
import io.borough.info.ErasureInfo;
import io.borough.testing.NodeTest;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.verticles.simulation.cluster.SimulatedTarget;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A partition is erased while the only node of another shard is down, so that no log backup can be made. */
@NodeTest
class SimulatedErasureOutageTest {
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final Buffer KEY = Buffer.buffer("k");

  @RegisterExtension
  private final Scenario scenario = new Scenario();
  private SimulatedCluster cluster;
  private Borough borough;
  private SimulatedNode stranger;
  private String erased;

  @BeforeEach
  void crashTheNodeOfAnotherShard() {
    cluster = scenario.cluster();
    String to = cluster.folder().resolve("backups").toString();
    cluster.options(options -> {
      options.setShards(4).setRedundancy(0).getBackup().setTo(to).setLogEveryMs(3_600_000);
      options.getRaft().setReclaimMs(500);
    }).start(2);
    cluster.runUntil("both nodes have shards", () -> cluster.ring().shards().stream()
        .filter(row -> !row.shard().isSystem()).map(row -> row.replicas()).distinct().count() == 2
        && cluster.ring().shards().stream().allMatch(row -> row.move() == null));
    cluster.runFor(Duration.ofSeconds(20));
    cluster.awaitSettled();
    SimulatedNode coordinator = cluster.leaderOf(ShardId.SYSTEM);
    stranger = cluster.nodes().stream().filter(node -> node != coordinator).findFirst().orElseThrow();
    erased = Stream.iterate(0, i -> i + 1).limit(1_000).map(i -> "customer/" + i)
        .filter(name -> cluster.ring().shard(cluster.shardOf(name)).replicas().equals(List.of(coordinator.nodeId())))
        .findFirst().orElseThrow();
    borough = scenario.borough(coordinator);
    scenario.await(borough.admin().backupLog());
    scenario.await(borough.partition(erased).put(KEY, KEY));
    stranger.crash();
  }

  private void awaitComplete(Future<ErasureInfo> erasure) {
    scenario.until(LIMIT, erasure::isComplete);
    assertThat(scenario.await(erasure).isComplete()).isTrue();
  }

  private int spansAfterALogBackup() {
    scenario.await(borough.admin().backupLog());
    return scenario.await(borough.admin().backupSpans()).size();
  }

  @Test
  void theErasureEndsWithoutThatNodeAndTheSpansShowTheGap() {
    Future<ErasureInfo> erasure = borough.admin().erase(erased);
    cluster.runFor(Duration.ofSeconds(60));
    assertThat(erasure.isComplete()).as("a restart of that node makes no gap").isFalse();

    awaitComplete(erasure);

    scenario.await(stranger.start());
    cluster.awaitSettled();
    assertThat(spansAfterALogBackup()).isEqualTo(2);
  }

  @Test
  void noGapIsMadeWhileTheErasureMustWaitForTheTargetAnyway() {
    cluster.target().set(SimulatedTarget.Health.AWAY);
    Future<ErasureInfo> erasure = borough.admin().erase(erased);
    cluster.runFor(Duration.ofSeconds(150));

    scenario.await(stranger.start());
    cluster.awaitSettled();
    cluster.target().set(SimulatedTarget.Health.WELL);

    awaitComplete(erasure);
    assertThat(spansAfterALogBackup()).isOne();
  }
}
