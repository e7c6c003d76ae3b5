package io.borough.verticles.floods;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.options.BoroughOptions;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.ForkedCluster;
import io.borough.verticles.kit.ForkedNode;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three nodes in containers of 512 MiB, started as {@code bin/borough} starts them. */
@ProcessTest
@LongTest
class SmallContainerTest {
  private static final int SECONDS = Integer.getInteger("borough.floodSeconds", 300);
  private static final List<String> FLAGS =
      List.of("-Xms48m", "-XX:MaxRAMPercentage=25", "-XX:+ExitOnOutOfMemoryError", "-XX:TieredStopAtLevel=4");

  @TempDir
  Path folder;

  static boolean canLimitMemory() {
    return MemoryGroup.isPossible();
  }

  @Test
  @EnabledIf("canLimitMemory")
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void containersOf512MibLiveThrough300LargeRequestsAtOnce() throws IOException {
    List<MemoryGroup> groups = new ArrayList<>();
    try (ForkedCluster cluster = new ForkedCluster(folder)) {
      List<ForkedNode> nodes = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        groups.add(new MemoryGroup("node-" + i, 512L * Flood.MIB));
        Path own = Files.createDirectory(folder.resolve("small-" + i));
        nodes.add(new ForkedNode(own, FLAGS, List.of("--http-port", "0")).startedBy(groups.get(i).command()));
      }
      cluster.start(nodes);
      Borough client = cluster.client(new BoroughOptions());
      try (PacedPuts puts = new PacedPuts(client);
          Attacker attacker = new Attacker(nodes.stream().map(ForkedNode::httpPort).toList())) {
        attacker.ask(150, () -> Attacker.request("GET", anyEntry()));
        attacker.ask(150, SmallContainerTest::largePut);
        Awaitility.await().pollDelay(SECONDS, TimeUnit.SECONDS).atMost(SECONDS + 5, TimeUnit.SECONDS)
            .until(() -> true);
        System.out.printf("%s; %s; most MiB of the containers: %s%n", attacker.answers(), puts.take(),
            groups.stream().map(group -> group.mostBytes() / Flood.MIB).toList());
        assertThat(attacker.refusals()).as("answers that say OVERLOADED").isPositive();
      }
      nodes.forEach(node -> assertThat(node.isAlive()).as(node.errors()).isTrue());
      cluster.awaitSettled();
      await(client.partition("p").put(Buffer.buffer("k"), Buffer.buffer("v")));
    } finally {
      groups.forEach(MemoryGroup::close);
    }
  }

  /** Each replica keeps the end of its log in memory. A comma in the folders' path must not matter either. */
  @ParameterizedTest
  @ValueSource(ints = {9, 24})
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void heapsOf256MibHoldManyShardsUnderLargePuts(int shards) {
    try (ForkedCluster cluster = new ForkedCluster(folder.resolve("a, b"), "--shards", "" + shards).start(3)) {
      try (Attacker attacker = new Attacker(cluster.nodes().stream().map(ForkedNode::httpPort).toList())) {
        attacker.ask(24, SmallContainerTest::largePut);
        Awaitility.await().pollDelay(SECONDS, TimeUnit.SECONDS).atMost(SECONDS + 5, TimeUnit.SECONDS)
            .until(() -> true);
        Awaitility.await("more than a heap of values").atMost(10, TimeUnit.MINUTES)
            .until(() -> attacker.answered() - attacker.refusals() > 500);
        System.out.printf("%d shards: %s%n", shards, attacker.answers());
      }
      for (ForkedNode node : cluster.nodes()) {
        assertThat(node.errors()).doesNotContain("OutOfMemoryError");
        assertThat(FloodTest.heapOf(node)).as("MiB of heap after a collection").isLessThan(160);
      }
    }
  }

  private static String anyEntry() {
    return "/partitions/large-" + ThreadLocalRandom.current().nextInt(64) + "/entries/k"
        + ThreadLocalRandom.current().nextInt(2);
  }

  private static Buffer largePut() {
    byte[] value = new byte[ThreadLocalRandom.current().nextInt(Flood.MIB)];
    return Attacker.request("PUT", anyEntry(), "Content-Length: " + value.length).appendBytes(value);
  }
}
