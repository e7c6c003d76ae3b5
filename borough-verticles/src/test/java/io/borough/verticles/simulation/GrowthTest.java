package io.borough.verticles.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Turn;
import io.borough.options.ActorOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.storage.StoreCounts;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Holds what a shard's entries cost when all nodes call its partitions, with few nodes and with many. */
@NodeTest
class GrowthTest {
  private static final int ROUNDS = 11;
  private static final int BURST = 10; // of each node

  @RegisterExtension
  final Scenario scenario = new Scenario();

  private SimulatedCluster cluster;

  private static final class Writer extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      turn.put(Buffer.buffer("key"), Buffer.buffer("value"));
      return Future.succeededFuture();
    }
  }

  /** Besides the turns' own writes, an entry puts its index and its replies, and one later deletes the replies. */
  @ParameterizedTest
  @ValueSource(ints = {3, 9})
  void theWritesOfAnEntryDoNotGrowWithItsCallers(int nodes) {
    cluster = scenario.cluster();
    cluster.world().makeEven();
    cluster.options(options -> options.setShards(1))
        .onStart(node -> node.borough().deployActor("writer-*", Writer::new, new ActorOptions().setInstances(1)))
        .start(nodes);
    cluster.runFor(Duration.ofSeconds(1)); // new leaders may hold writes until they have recorded their clocks' lag
    round();
    StoreCounts counts = new StoreCounts(cluster.leaderOf("writer-0").stores(), cluster.shardOf("writer-0"));
    long writesBefore = counts.writes();
    long entriesBefore = counts.entries();
    for (int i = 0; i < ROUNDS; i++) {
      round();
    }

    long entries = counts.entries() - entriesBefore;
    long overhead = counts.writes() - writesBefore - (long) ROUNDS * BURST * nodes;
    assertThat(overhead).isBetween(entries, 4 * entries);
  }

  private void round() {
    List<Future<Void>> bursts = IntStream.range(0, cluster.nodes().size())
        .mapToObj(node -> cluster.node(node).call(borough -> burst(borough, node * BURST))).toList();
    cluster.await(Future.all(bursts));
    cluster.runFor(Duration.ofMillis(20));
  }

  private static Future<Void> burst(Borough borough, int first) {
    return Future.all(IntStream.range(first, first + BURST)
        .mapToObj(i -> borough.request("writer-" + i, Payload.of(null))).toList()).mapEmpty();
  }
}
