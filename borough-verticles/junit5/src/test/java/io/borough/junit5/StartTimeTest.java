package io.borough.junit5;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** Prints how long three nodes take. The first figure is that of a JVM's first cluster when this class runs alone. */
@NodeTest
class StartTimeTest {
  @BoroughTest(nodes = 3)
  private static final class ThreeNodes {}

  @Test
  void threeNodesStartWithoutAMoveAndLeaveNoFolderOrThread() {
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    ClusterPlan plan = ClusterPlan.of(ThreeNodes.class.getAnnotation(BoroughTest.class), List.of(), 1);
    for (String which : List.of("first", "next")) {
      long beginNanos = System.nanoTime();
      Duration cpuBefore = cpuTime();
      BoroughCluster cluster = BoroughCluster.start(plan);
      long cpuMs = cpuTime().minus(cpuBefore).toMillis();
      long startedNanos = System.nanoTime();
      try {
        assertThat(cluster.borough().ring().await().shards()).as("the rows of the seed")
            .allMatch(shard -> shard.epoch() == 2 && shard.replicas().size() == 3);
      } finally {
        cluster.close();
      }
      System.out.printf("the %s cluster of three nodes: started in %d ms (%d ms of CPU), closed in %d ms%n", which,
          (startedNanos - beginNanos) / 1_000_000, cpuMs, (System.nanoTime() - startedNanos) / 1_000_000);
      assertThat(cluster.folder()).doesNotExist();
    }
    // Threads that all Ratis servers of a JVM share may stay.
    Awaitility.await().atMost(Duration.ofSeconds(30)).untilAsserted(() -> assertThat(
        Thread.getAllStackTraces().keySet().stream().filter(thread -> !before.contains(thread)).map(Thread::getName))
        .noneMatch(name -> name.matches("vert\\.?x-.*|borough-.*|.*n\\p{XDigit}{10}-.*")));
  }

  private static Duration cpuTime() {
    return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
  }
}
