package io.borough.verticles.cluster;

import io.borough.options.BoroughOptions;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.ForkedCluster;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three processes go through every feature once, and once more after one of them was killed. */
@ProcessTest
class EveryFeatureTest {
  @Test
  void everyFeatureWorksAndKeepsItsDataWhenALeaderIsKilled(@TempDir Path folder, @TempDir Path backups) {
    try (ForkedCluster cluster = new ForkedCluster(folder,
        FeatureCalls.flags("--backup-to", backups.toString(), "--backup-log-every", "1m"))) {
      cluster.onSockets().start(Stream.generate(() -> cluster.make().withMain(Errands.Node.class)).limit(3).toList());
      FeatureCalls calls = new FeatureCalls(cluster, cluster.client(new BoroughOptions().setRequestTimeoutMs(60_000)));
      calls.useEveryFeature();
      calls.backUp();

      cluster.leaderOf(1).kill();
      calls.useEveryFeature();
      calls.backUpLog();
    }
  }
}
