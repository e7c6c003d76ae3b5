package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.options.BoroughOptions;
import io.borough.options.Transport;
import io.borough.testing.NodeTest;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.micrometer.MicrometerMetricsFactory;
import io.vertx.micrometer.MicrometerMetricsOptions;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application whose Vert.x has Micrometer metrics. */
@NodeTest
class ApplicationMetricsTest {
  @TempDir
  private Path folder;

  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

  private Borough start(Vertx vertx, String cluster, int httpPort) {
    Borough node = Borough.create(vertx, new BoroughOptions().setClusterName(cluster).setShards(1)
        .setTransport(Transport.SOCKETS).setDataDir(folder.resolve(cluster).toString()).setHttpPort(httpPort));
    await(node.start());
    return node;
  }

  /** Returns the nodes that the registry has a number of. */
  private Set<String> nodesOf(String name) {
    Set<String> nodes = new TreeSet<>();
    registry.find(name).meters().stream().map(Meter::getId).forEach(id -> nodes.add(id.getTag("node")));
    return nodes;
  }

  private static void askTwiceWithOneId(Borough node) throws Exception {
    node.turns("counter", turn -> {
      turn.put(Buffer.buffer("k"), Buffer.buffer("v"));
      return Future.succeededFuture();
    });
    HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:"
        + await(node.ring()).nodes().get(0).httpPort() + "/partitions/counter/requests"))
        .headers("Idempotency-Key", "one", "Content-Type", "application/json").POST(BodyPublishers.ofString("{}"))
        .build();
    HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    HttpHeaders first = http.send(request, BodyHandlers.discarding()).headers();
    HttpHeaders again = http.send(request, BodyHandlers.discarding()).headers();
    assertThat(first.firstValue("Borough-Replayed")).isEmpty();
    assertThat(again.firstValue("Borough-Replayed")).hasValue("true");
    for (String name : List.of("Borough-Revision", "Borough-Kept-Until")) {
      assertThat(again.firstValue(name)).as(name).isPresent().isEqualTo(first.firstValue(name));
    }
  }

  @Test
  void theRegistryHasTheNumbersOfEachNodeWhileItRuns() throws Exception {
    Vertx vertx = Vertx.builder()
        .with(new VertxOptions().setMetricsOptions(new MicrometerMetricsOptions().setEnabled(true)))
        .withMetrics(new MicrometerMetricsFactory(registry)).build();
    try {
      Borough first = start(vertx, "one", 0);
      Borough second = start(vertx, "two", -1); // without a gateway
      String firstId = first.nodeId();
      String secondId = second.nodeId();
      await(second.partition("p").put(Buffer.buffer("k"), Buffer.buffer("v")));
      assertThat(nodesOf("borough.raft.writes.total")).containsExactlyInAnyOrder(firstId, secondId);
      assertThat(registry.get("borough.raft.writes.total").tag("node", secondId).functionCounter().count())
          .isPositive();
      assertThat(nodesOf("borough.http.open")).containsExactly(firstId);
      askTwiceWithOneId(first);
      for (String name : List.of("turns", "turns.replayed", "actors.activated")) {
        assertThat(registry.get("borough." + name + ".total").tag("node", firstId).functionCounter().count()).isOne();
      }
      assertThat(registry.get("borough.turns.duration").tags("node", firstId, "pattern", "counter", "outcome", "ok")
          .timer().count()).isOne();
      for (String name : List.of("turns.waiting", "timers.due", "timers.stuck", "streams.sending")) {
        assertThat(nodesOf("borough." + name)).hasSize(2);
      }

      await(first.stop());
      assertThat(nodesOf("borough.raft.writes.total")).containsExactly(secondId);
      await(second.stop());
      assertThat(registry.getMeters()).map(meter -> meter.getId().getName())
          .noneMatch(name -> name.startsWith("borough."));
    } finally {
      await(vertx.close());
    }
  }
}
