package io.borough.verticles.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.testing.NodeTest;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The writes that one context begins on a partition keep their order, also while they wait for a session. */
@NodeTest
class SimulatedFirstWritesTest {
  private static final Buffer KEY = Buffer.buffer("key");

  @RegisterExtension
  private final Scenario scenario = new Scenario();

  private SimulatedCluster cluster;

  private void start(int nodes) {
    cluster = scenario.cluster().options(options -> options.setShards(1)).start(nodes);
    cluster.nodes().forEach(node -> scenario.borough(node).turns("actor", turn -> {
      turn.put(KEY, KEY);
      return Future.succeededFuture(Payload.of(turn.revision()));
    }));
    cluster.awaitSettled();
  }

  /** Begins five calls in each of 40 milliseconds, and returns their results in the order of the calls. */
  private static Future<List<Long>> inBursts(SimulatedNode caller, IntFunction<Future<Long>> call) {
    List<Future<Long>> calls = new ArrayList<>();
    Future<Void> begun = Future.succeededFuture();
    for (int burst = 0; burst < 40; burst++) {
      begun = begun.compose(_ -> {
        IntStream.range(0, 5).forEach(_ -> calls.add(call.apply(calls.size())));
        return caller.vertx().timer(1);
      });
    }
    return begun.compose(_ -> Future.all(calls)).map(all -> all.<Long>list());
  }

  private static Future<Long> write(Borough node, int number) {
    Partition partition = node.partition("plain");
    return switch (number % 5) {
      case 0 -> partition.delete(KEY);
      case 1 -> partition.batch().expect(Buffer.buffer("absent"), 0).put(KEY, KEY).write();
      default -> partition.put(KEY, Buffer.buffer("" + number));
    };
  }

  private List<Long> revisionsOfWrites(SimulatedNode caller) {
    scenario.await(caller.started());
    return scenario.await(caller.call(node -> inBursts(caller, number -> write(node, number))));
  }

  @Test
  void theFirstWritesOfNodesAndClientsKeepTheirOrder() {
    start(3);

    cluster.nodes().forEach(node -> assertThat(revisionsOfWrites(node)).isSorted());
    assertThat(revisionsOfWrites(cluster.addClient())).isSorted();
  }

  @Test
  void aCallOfAnActorDoesNotPassAWriteThatWaitsForItsSession() {
    start(3);
    SimulatedNode client = cluster.addClient();
    scenario.await(client.started());

    List<Long> revisions = scenario.await(client.call(node -> Future.all(node.partition("actor").put(KEY, KEY),
        node.request("actor", Payload.of(null)).map(reply -> reply.body(Long.class))).map(all -> all.<Long>list())));

    assertThat(revisions).isSorted();
  }

  @Test
  void writesKeepTheirOrderAfterTheirSessionHasExpired() {
    start(1);
    SimulatedNode client = cluster.addClient();
    scenario.await(scenario.borough(client).partition("plain").put(KEY, KEY));
    cluster.runFor(Duration.ofMinutes(62));

    assertThat(revisionsOfWrites(client)).isSorted();
  }
}
