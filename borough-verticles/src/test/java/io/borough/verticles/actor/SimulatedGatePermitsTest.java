package io.borough.verticles.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Turn;
import io.borough.options.ActorOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.IntFunction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The turns of an active partition do not ask at the gate, and behave as if they did. */
@NodeTest
class SimulatedGatePermitsTest {
  private static final String PARTITION = "reader";
  private static final Buffer KEY = Buffer.buffer("direct");

  @RegisterExtension
  final Scenario scenario = new Scenario();

  private final Map<Long, Buffer> seen = new TreeMap<>(); // by the revision of the turn
  private SimulatedCluster cluster;
  private SimulatedNode node;
  private int calls;

  /** Reads the key of the direct writes, mostly from its cache, and writes another one. */
  private final class Reader extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      calls++;
      return turn.get(KEY).map(value -> {
        turn.put(Buffer.buffer("own"), KEY);
        turn.onCommit(revision -> seen.put(revision, value));
        return null;
      });
    }
  }

  @BeforeEach
  void start() {
    cluster = scenario.cluster().options(options -> options.getStorage().setMinFreeBytes(8 << 20));
    node = cluster.onStart(each -> each.borough().deployActor(PARTITION, Reader::new, new ActorOptions()))
        .start(1).node(0);
    cluster.await(node.call(SimulatedGatePermitsTest::turn));
    seen.clear();
    calls = 0;
  }

  /** A direct write comes before the permit is used, during its turn, or while that turn's write is in the log. */
  @Test
  void eachTurnRunsOnceAndSeesTheDirectWriteBeforeItInTheLog() {
    NavigableMap<Long, Buffer> written = new TreeMap<>();
    written.put(0L, null);
    cluster.world().preempt(2);

    cluster.await(node.call(borough -> Future.all(repeat(300, i -> turn(borough)), repeat(60, i -> {
      Buffer value = Buffer.buffer("value " + i);
      return node.vertx().timer(1 + i % 7).compose(due -> borough.partition(PARTITION).put(KEY, value))
          .onSuccess(revision -> written.put(revision, value));
    }))));

    assertThat(calls).isEqualTo(300);
    assertThat(seen).hasSize(300)
        .allSatisfy((revision, value) -> assertThat(value).isEqualTo(written.floorEntry(revision).getValue()));
  }

  /** What the turn's code does outside would happen although its write is sure to be refused. */
  @Test
  void aFullDiskLetsNoTurnBegin() {
    cluster.logs().setFreeBytes(node.nodeId(), 0);
    cluster.runFor(Duration.ofSeconds(3));

    String outcome = cluster.await(node.call(borough -> turn(borough).map("applied").otherwise(Throwable::getMessage)));
    assertThat(outcome).contains("storage.minFreeBytes");
    assertThat(calls).isZero();
  }

  private static Future<Payload> turn(Borough borough) {
    return borough.request(PARTITION, Payload.of(null));
  }

  private static Future<Void> repeat(int times, IntFunction<Future<?>> call) {
    return times == 0 ? Future.succeededFuture() : call.apply(times).compose(done -> repeat(times - 1, call));
  }
}
