package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.options.RequestOptions;
import io.borough.verticles.kit.ForkedCluster;
import io.borough.verticles.kit.HttpApi;
import io.borough.verticles.kit.HttpApi.Answer;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;

/**
 * Uses turns, timers, blobs and times to live in a cluster whose nodes run two builds and {@link CountingActor}. Calls
 * go through the gateway of every node, so that each build is a caller of the other one. Thread: the test's.
 */
final class MixedClusterCalls {
  private static final String TIMEOUT = "?timeoutMs=14000"; // a node that has just started is slow

  private final ForkedCluster cluster;
  private final Borough client;
  private int round;

  MixedClusterCalls(ForkedCluster cluster, Borough client) {
    this.cluster = cluster;
    this.client = client;
  }

  /** Sends the request of a steady load that has sent so many. Fails if a turn was lost or doubled. Any thread. */
  Future<?> nextTurn(int sent) {
    return client.request("counter/steady", Payload.of("next"), new RequestOptions().setTimeoutMs(30_000))
        .compose(reply -> Integer.toString(sent + 1).equals(reply.body())
            ? Future.succeededFuture()
            : Future.failedFuture("the count is " + reply.body()));
  }

  /** Writes through each node. Then every node must show these writes, and those of the call before. */
  void useEveryFeature() {
    List<HttpApi> gateways = cluster.nodes().stream().map(node -> node.api()).toList();
    round++;
    for (int writer = 0; writer < gateways.size(); writer++) {
      write(gateways.get(writer), round + "-" + writer);
    }
    for (int written = Math.max(1, round - 1); written <= round; written++) {
      for (int writer = 0; writer < gateways.size(); writer++) {
        String name = written + "-" + writer;
        gateways.forEach(gateway -> assertShown(gateway, name));
      }
    }
  }

  private void write(HttpApi gateway, String name) {
    assertThat(turn(gateway, name).body()).isEqualTo("1");
    for (String content : List.of(blob("replaced"), blob(name))) {
      assertThat(gateway.send("PUT", "/partitions/" + name + "/blobs/b" + TIMEOUT, content).status()).isEqualTo(204);
    }
    assertThat(gateway.put(name, "short" + TIMEOUT + "&ttlMs=200", "v").status()).isEqualTo(204);
    assertThat(gateway.put(name, "long" + TIMEOUT + "&ttlMs=3600000", "v").status()).isEqualTo(204);
    await(client.partition("counter/timer-" + name).setTimer("soon", Instant.now().plusMillis(200), null));
    await(client.partition("counter/timer-" + name).setTimer("late", Instant.now().plusSeconds(3_600), null));
  }

  private void assertShown(HttpApi gateway, String name) {
    assertThat(turn(gateway, name).body()).as("the stored reply of %s", name).isEqualTo("1");
    Answer blob = gateway.send("GET", "/partitions/" + name + "/blobs/b" + TIMEOUT, null);
    assertThat(blob.body().equals(blob(name))).as("the blob of %s, with status %d", name, blob.status()).isTrue();
    String timers = "counter%2Ftimer-" + name;
    Awaitility.await().atMost(30, TimeUnit.SECONDS).untilAsserted(() -> {
      assertThat(gateway.get(name, "short").status()).as("the expired entry of %s", name).isEqualTo(404);
      assertThat(gateway.get(name, "long").body()).isEqualTo("v");
      assertThat(gateway.send("GET", "/partitions/" + timers + "/timers", null).body())
          .contains("\"late\"").doesNotContain("\"soon\"");
      assertThat(gateway.get(timers, "count").body()).as("the turns of the timer of %s", name).isEqualTo("1");
    });
  }

  private static Answer turn(HttpApi gateway, String name) {
    return gateway.send("POST", "/partitions/counter%2F" + name + "/requests" + TIMEOUT, "{\"amount\": 1.5}",
        "Content-Type", "application/json", "Idempotency-Key", name);
  }

  /** Returns a content of several parts. */
  private static String blob(String word) {
    return word.repeat(200_000 / word.length());
  }
}
