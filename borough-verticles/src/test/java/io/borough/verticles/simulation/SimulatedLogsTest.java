package io.borough.verticles.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.info.ErasureInfo;
import io.borough.testing.NodeTest;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The parts of the log in memory that random runs need not reach: purges and snapshots of real stores. */
@NodeTest
class SimulatedLogsTest {
  private static final Buffer KEY = Buffer.buffer("key");

  @Test
  void aReplicaThatHasMissedAnErasureCatchesUpByASnapshot() {
    Simulation.run(cluster -> {
      cluster.options(options -> options.setShards(1)).start(3);
      SimulatedNode caller = cluster.node(0);
      cluster.await(caller.call(node -> node.partition("erased").put(KEY, KEY)));
      cluster.node(2).crash();
      cluster.await(caller.call(node -> node.partition("kept").put(KEY, KEY)));
      Future<ErasureInfo> erasure = caller.call(node -> node.admin().erase("erased"));
      cluster.runFor(Duration.ofSeconds(30));
      assertThat(erasure.isComplete()).isFalse();

      cluster.await(cluster.node(2).start());

      assertThat(cluster.await(erasure).isComplete()).isTrue();
      assertThat(cluster.world().trace().lines())
          .anyMatch(line -> line.contains("shard " + cluster.shardOf("erased") + " has installed the snapshot"));
      new CalmPhase(cluster).verify();
    });
  }
}
