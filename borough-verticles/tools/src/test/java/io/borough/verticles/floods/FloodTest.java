package io.borough.verticles.floods;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.borough.Borough;
import io.borough.options.BoroughOptions;
import io.borough.testing.Certificates;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.ForkedCluster;
import io.borough.verticles.kit.ForkedNode;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Three nodes with a heap of 256 MiB get more than they can hold, for as many seconds as the system property {@code
 * borough.floodSeconds} says. The regular expression {@code borough.floods} chooses some floods by their names.
 *
 * <p>No node may end, heaps must be free again, and so must puts be served again. How long a thousand puts a second
 * take beside a flood is printed and not asserted: it depends on the disk and the processors that all nodes share here.
 */
@ProcessTest
@LongTest
class FloodTest {
  private static final int SECONDS = Integer.getInteger("borough.floodSeconds", 300);
  private static final String ONLY = System.getProperty("borough.floods", ".*");
  private static final boolean SECURE = Boolean.getBoolean("borough.secure"); // sockets with TLS between the nodes
  private static final long CALM_SECONDS = Math.max(5, SECONDS / 15);
  private static final long HEAP_SLACK_MIB = 50;
  private static final int FILES_SLACK = 20;
  private static final int HANGING_SECONDS = 15; // longer than a node waits for a silent one

  @TempDir
  static Path folder;

  private static ForkedCluster cluster;
  private static Borough client;
  private static Map<String, Long> heaps;

  @BeforeAll
  static void start() throws IOException {
    cluster = new ForkedCluster(folder, "--handler", "large=" + FrozenClient.LargeReplies.class.getName(),
        "--actor", "actor*=" + FrozenClient.LargeReads.class.getName(), "--expose", "large=large");
    BoroughOptions options = new BoroughOptions();
    if (SECURE) {
      Certificates authority = new Certificates(folder.resolve("ca"));
      List<ForkedNode> nodes = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        nodes.add(cluster.make(authority.issue("node-" + i).setHttpTls(false))); // the attackers speak plain HTTP
      }
      cluster.start(nodes);
      options.setSecurity(authority.issue("client"));
    } else {
      cluster.start(3);
    }
    client = cluster.client(options);
    for (int i = 0; i < Flood.LARGE_VALUES; i++) {
      await(client.partition("large").put(Buffer.buffer("k" + i), Buffer.buffer(new byte[Flood.MIB])));
    }
    try (PacedPuts puts = new PacedPuts(client)) {
      rest(2 * CALM_SECONDS); // classes are loaded and compiled
      System.out.println("first: " + puts.take());
    }
    heaps = heaps();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static void rest(long seconds) {
    Awaitility.await().pollDelay(seconds, TimeUnit.SECONDS).atMost(seconds + 5, TimeUnit.SECONDS).until(() -> true);
  }

  /** Returns the MiB that each node's heap holds after a collection. */
  private static Map<String, Long> heaps() {
    Map<String, Long> heaps = new TreeMap<>();
    cluster.nodes().forEach(node -> heaps.put(node.nodeId(), heapOf(node)));
    return heaps;
  }

  static long heapOf(ForkedNode node) {
    return node.heapAfterCollection() / Flood.MIB;
  }

  /** Three values in four are still with the nodes when the client hangs, and go nowhere. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void clientsThatHangWithManyLargeReadsOpenHarmNobody(boolean plain) {
    assumeTrue(!SECURE, "the hanging client has no certificate");
    check(plain ? "PLAIN_CALLERS_THAT_HANG" : "CLIENTS_THAT_HANG", () -> {
      List<String> base = cluster.nodes().stream().map(ForkedNode::address).toList();
      for (long left = SECONDS; left > 0; left -= HANGING_SECONDS) {
        Process hanging = FrozenClient.launch(base, plain);
        rest(HANGING_SECONDS);
        hanging.destroyForcibly();
      }
      return "";
    });
  }

  /** 2,000 idle connections, 500 with a byte a second, and garbage on every port. */
  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void connectionsThatSayNothingOrNonsenseAreClosedAndTheirFilesAreFree() {
    Map<String, Integer> before = files();
    check("IDLE_AND_SLOW_CONNECTIONS_AND_GARBAGE", () -> {
      List<Integer> all = cluster.nodes().stream().map(ForkedNode::ready)
          .flatMap(node -> Stream.of("port", "busPort", "raftPort", "httpPort").map(node::getInteger))
          .filter(port -> port > 0).toList();
      try (Attacker gateways = new Attacker(httpPorts()); Attacker everywhere = new Attacker(all)) {
        gateways.neglect(2_000, TimeUnit.HOURS.toMillis(1), Buffer::buffer);
        gateways.drip(500, 1_000, () -> Buffer.buffer("GET /ring HTTP/1.1\r\nHost: localhost\r\nX-Slow: "));
        Flood.GARBAGE.begin(everywhere);
        rest(SECONDS);
        return gateways.open() + " connections open at the end; files " + before + ", then " + files();
      }
    });
    Awaitility.await().atMost(60, TimeUnit.SECONDS).untilAsserted(() -> files().forEach((node, count) ->
        assertThat(count).as("files of " + node).isLessThanOrEqualTo(before.get(node) + FILES_SLACK)));
    System.out.println("files after it: " + files());
  }

  private static Map<String, Integer> files() {
    Map<String, Integer> files = new TreeMap<>();
    cluster.nodes().forEach(node -> files.put(node.nodeId(),
        Objects.requireNonNull(Path.of("/proc", Long.toString(node.pid()), "fd").toFile().list()).length));
    return files;
  }

  private static List<Integer> httpPorts() {
    return cluster.nodes().stream().map(ForkedNode::httpPort).toList();
  }

  @ParameterizedTest
  @EnumSource
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void nodesLiveThroughAFlood(Flood flood) {
    check(flood.name(), () -> FloodProcess.run(List.of(flood), httpPorts(), () -> rest(SECONDS)));
  }

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void nodesLiveThroughAllFloodsAtOnce() {
    check("ALL_AT_ONCE", () -> FloodProcess.run(List.of(Flood.values()), httpPorts(), () -> rest(SECONDS)));
  }

  private static void check(String name, Supplier<String> flood) {
    assumeTrue(name.matches(ONLY));
    PacedPuts.Figures calm;
    PacedPuts.Figures flooded;
    String said;
    try (PacedPuts puts = new PacedPuts(client)) {
      rest(CALM_SECONDS);
      calm = puts.take();
      said = flood.get();
      flooded = puts.take();
    }
    System.out.printf("%s: %s; %s; before: %s%n", name, flooded, said, calm);
    cluster.nodes().forEach(node -> assertThat(node.isAlive()).as(node.errors()).isTrue());
    cluster.nodes().forEach(node -> assertThat(node.errors()).doesNotContain("OutOfMemoryError", "Transport failed"));
    cluster.awaitSettled();
    System.out.printf("%s: MiB of the heaps afterwards %s, at first %s%n", name, heaps(), heaps);
    Awaitility.await().atMost(60, TimeUnit.SECONDS).untilAsserted(() -> heaps().forEach((node, mib) ->
        assertThat(mib).as("MiB of the heap of " + node).isLessThanOrEqualTo(heaps.get(node) + HEAP_SLACK_MIB)));
    assertThat(calm.failures()).as("puts after the flood before this one").isEmpty();
  }
}
