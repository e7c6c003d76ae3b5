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
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Holds what turns cost when all nodes call, with few nodes and with many. */
@NodeTest
class GrowthTest {
  private static final int ROUNDS = 11;
  private static final int BURST = 10; // of each node
  private static final int CALLERS = 128; // of each node
  private static final int PARTITIONS = 1_000;

  @RegisterExtension
  final Scenario scenario = new Scenario();

  private SimulatedCluster cluster;
  private int turns;
  private boolean stopped;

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
    start(nodes, 1);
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

  @ParameterizedTest
  @CsvSource({"3, 0.125", "9, 0.55"})
  void saturatedNodesLetTheirRequestsShareFrames(int nodes, double mostFrames) {
    start(nodes, nodes);
    cluster.nodes().forEach(node -> node.messenger().gatherWhile(() -> true)); // else only after 250 ms of this load
    Random random = new Random(1);
    List<Future<Void>> callers = cluster.nodes().stream().map(node -> node.call(borough -> Future.all(
        Stream.generate(() -> keepCalling(borough, random)).limit(CALLERS).toList()).<Void>mapEmpty())).toList();
    cluster.runUntil("active partitions", () -> turns >= 400 * nodes);
    long framesBefore = cluster.network().frames();
    int turnsBefore = turns;
    cluster.runUntil("further turns", () -> turns >= 1_000 * nodes);
    double frames = (cluster.network().frames() - framesBefore) / (double) (turns - turnsBefore);
    stopped = true;
    cluster.await(Future.all(callers));

    assertThat(frames).as("the frames for a turn").isLessThan(mostFrames);
  }

  private Future<Void> keepCalling(Borough borough, Random random) {
    return stopped ? Future.succeededFuture()
        : borough.request("writer-" + random.nextInt(PARTITIONS), Payload.of(null)).compose(reply -> {
          turns++;
          return keepCalling(borough, random);
        });
  }

  private void start(int nodes, int shards) {
    cluster = scenario.cluster();
    cluster.world().makeEven();
    cluster.options(options -> options.setShards(shards))
        .onStart(node -> node.borough().deployActor("writer-*", Writer::new, new ActorOptions().setInstances(1)))
        .start(nodes);
    cluster.runFor(Duration.ofSeconds(1)); // new leaders may hold writes until they have recorded their clocks' lag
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
