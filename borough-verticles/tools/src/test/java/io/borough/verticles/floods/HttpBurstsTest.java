package io.borough.verticles.floods;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Turn;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.verticles.gateway.RawHttp;
import io.borough.verticles.kit.ForkedCluster;
import io.borough.verticles.kit.ForkedNode;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nearly as many open writes as every gateway takes, on a node with {@code -Xmx256m}. They wait for an open turn. */
@ProcessTest
@LongTest
class HttpBurstsTest {
  private static final int WRITES = 4_000;
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private static ForkedCluster cluster;
  private static ForkedNode node;

  private final List<RawHttp> clients = new ArrayList<>();

  /** A turn of {@code turn-X} lasts until {@code turn-X-end} has had one. */
  public static final class Waiting extends PartitionActor {
    private static final Map<String, Promise<Payload>> ENDS = new ConcurrentHashMap<>();

    @Override
    public Future<Payload> turn(Turn turn) {
      Promise<Payload> end = ENDS.computeIfAbsent(turn.partition().replace("-end", ""), name -> Promise.promise());
      if (turn.partition().endsWith("-end")) {
        end.tryComplete(Payload.of(null));
      }
      return end.future();
    }
  }

  @BeforeAll
  static void start(@TempDir Path folder) {
    cluster = new ForkedCluster(folder, "--actor", "turn-*=" + Waiting.class.getName()).onSockets().measured().start(1);
    node = cluster.node(0);
  }

  @AfterEach
  void disconnect() {
    clients.forEach(RawHttp::close);
    Awaitility.await().atMost(LIMIT).until(() -> node.api().metric("borough_http_connections") < 100);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void smallWritesAreAllAnswered() {
    assertThat(statusesOfBurst("turn-small")).containsOnlyKeys(204);
  }

  @Test
  void writesWithTheLargestHeadersLeaveHalfOfTheHeapFree() {
    assertThat(statusesOfBurst("turn-large", "Cookie: " + "c".repeat(32_000))).containsOnlyKeys(204, 429);
  }

  private Map<Integer, Long> statusesOfBurst(String partition, String... headers) {
    try (RawHttp turn = new RawHttp(node.httpPort())) {
      turn.request("POST", "/partitions/" + partition + "/requests?timeoutMs=120000", new byte[0]);
      Awaitility.await().atMost(LIMIT).until(() -> node.api().metric("borough_turns_oldest_seconds") > 0);
      double before = waitingOrRefused();
      for (int i = 0; i < WRITES; i++) {
        RawHttp client = new RawHttp(node.httpPort());
        clients.add(client);
        client.request("PUT", "/partitions/" + partition + "/entries/" + i + "?timeoutMs=120000", new byte[1], headers);
      }
      Awaitility.await().atMost(LIMIT).until(() -> waitingOrRefused() >= before + WRITES);
      long mib = FloodTest.heapOf(node);
      RawHttp.ask(node.httpPort(), "POST", "/partitions/" + partition + "-end/requests");
      Map<Integer, Long> statuses =
          clients.stream().collect(Collectors.groupingBy(client -> client.read().status(), Collectors.counting()));
      System.out.printf("%s: %d MiB of heap, and the statuses %s%n", partition, mib, statuses);
      assertThat(mib).as("MiB of the heap").isLessThan(128);
      return statuses;
    }
  }

  private static double waitingOrRefused() {
    return node.api().metric("borough_raft_writes_waiting", "borough_overload_refusals_total");
  }
}
