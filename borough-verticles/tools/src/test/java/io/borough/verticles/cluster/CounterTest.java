package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;

import io.borough.Borough;
import io.borough.options.BoroughOptions;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.ForkedCluster;
import io.borough.verticles.kit.ForkedNode;
import io.borough.verticles.kit.history.Counters;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Fifty clients count together while the leader of the counter's shard is killed; LinearizableTest has a short run. */
@ProcessTest
@LongTest
class CounterTest {
  private static final int KILLS = 20;
  private static final long PAUSE_MS = 100;

  @TempDir
  private Path folder;

  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void whatFiftyClientsCountIsRightThoughManyLeadersAreKilled() {
    try (ForkedCluster cluster = new ForkedCluster(folder).start(3)) {
      Borough client = cluster.client(new BoroughOptions().setRequestTimeoutMs(15_000));
      Counters counters = new Counters(client, "", PAUSE_MS).start();
      for (int i = 0; i < KILLS; i++) {
        counters.awaitIncrements(20);
        ForkedNode victim = cluster.leaderOf(await(counters.partition().info()).shard());
        victim.kill();
        counters.awaitIncrements(20);
        victim.launch().awaitReady();
        cluster.awaitSettled();
      }
      counters.stop();
    }
  }
}
