package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.Partition;
import io.borough.error.ErrorCode;
import io.borough.error.RejectedException;
import io.borough.impl.topology.FeatureLevel;
import io.borough.options.BoroughOptions;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.ForkedCluster;
import io.borough.verticles.kit.ForkedNode;
import io.borough.verticles.kit.PreviousBuild;
import io.borough.verticles.kit.SteadyLoad;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Nodes of the previous build are replaced by nodes of this one, one after the other, while the cluster serves. */
@ProcessTest
@LongTest
class RollingUpgradeTest {
  private static final int SERVED = 300; // operations between two steps

  @TempDir
  private Path folder;

  /** As long as one node reads no newer formats, every node can go back to the previous build; after that none can. */
  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void nodesOfTwoBuildsServeSideBySideUntilTheLevelRises() {
    String previous = PreviousBuild.classPath();
    try (ForkedCluster cluster = new ForkedCluster(folder)) {
      List<ForkedNode> nodes = Stream.generate(cluster::make).limit(3).toList();
      nodes.forEach(node -> node.running(previous));
      cluster.start(nodes);
      int level = nodes.get(0).api().ring().featureLevel();
      Borough client = cluster.client(new BoroughOptions());
      try (SteadyLoad load = SteadyLoad.ofEntries(client)) {
        load.awaitServed(SERVED);
        for (int upgraded : new int[] {0, 1}) {
          restart(cluster, upgraded, null, load);
        }
        for (int restored : new int[] {0, 1}) {
          restart(cluster, restored, previous, load);
        }
        for (int upgraded : new int[] {2, 1}) {
          restart(cluster, upgraded, null, load);
        }
        assertThat(nodes.get(2).api().ring().featureLevel()).as("beside a node of the previous build").isEqualTo(level);
        Partition partition = client.partition("expiring");
        if (level == FeatureLevel.BASE) {
          assertThatThrownBy(() -> putExpiring(partition)).hasMessageContaining("the cluster has level " + level)
              .isInstanceOfSatisfying(RejectedException.class,
                  e -> assertThat(e.code()).isEqualTo(ErrorCode.UNSUPPORTED));
        }
        restart(cluster, 0, null, load);
        Awaitility.await().atMost(30, TimeUnit.SECONDS).until(() -> nodes.stream()
            .allMatch(node -> node.api().ring().featureLevel() == FeatureLevel.NEWEST));
        putExpiring(partition);
        load.awaitServed(SERVED);
        if (level < FeatureLevel.NEWEST) {
          refuseToReturn(nodes.get(1), previous);
          cluster.awaitSettled();
        }
        load.awaitServed(SERVED);
        assertThat(load.failures()).as("of %d served", load.served()).isEmpty();
      }
      nodes.forEach(node -> assertThat(node.errors()).doesNotContain("this replica stops", "CORRUPT_DATA"));
    }
  }

  /** Runs with any earlier build, also one whose nodes cannot run beside this build's. */
  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void theFolderOfAnEarlierBuildOpensAndTakesTheNewFormats() {
    try (ForkedCluster cluster = new ForkedCluster(folder)) {
      ForkedNode node = cluster.launch(cluster.make().running(PreviousBuild.classPath())).awaitReady();
      assertThat(node.api().put("p", "stored", "1").status()).isEqualTo(204);
      node.stop();
      assertThat(node.launch().awaitReady().api().put("p", "logged", "2").status()).isEqualTo(204);
      node.kill();
      node.running(null).launch().awaitReady();
      assertThat(Stream.of("stored", "logged").map(key -> node.api().get("p", key).body())).containsExactly("1", "2");
      Awaitility.await().until(() -> node.api().send("PUT", "/partitions/p/entries/k?ttlMs=9000", "").status() == 204);
    }
  }

  private static void putExpiring(Partition partition) {
    Buffer key = Buffer.buffer("k");
    await(partition.put(key, key, Duration.ofHours(1)));
  }

  private static void refuseToReturn(ForkedNode node, String previous) {
    assertThat(node.stop()).isZero();
    assertThat(node.running(previous).launch().await()).as("a return to the previous build").isEqualTo(1);
    assertThat(node.errors()).containsAnyOf("node.json has format 2, written by a newer version",
        "the cluster has feature level " + FeatureLevel.NEWEST);
    node.running(null).launch().awaitReady();
  }

  private static void restart(ForkedCluster cluster, int index, String classPath, SteadyLoad load) {
    ForkedNode node = cluster.node(index);
    assertThat(node.stop()).isZero();
    load.awaitServed(SERVED);
    node.running(classPath).launch().awaitReady();
    cluster.awaitSettled();
    load.awaitServed(SERVED);
  }
}
