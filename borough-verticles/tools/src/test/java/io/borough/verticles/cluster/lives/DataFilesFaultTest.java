package io.borough.verticles.cluster.lives;

import io.borough.options.Transport;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.testing.Seeds;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The same fault of data files again and again, in a cluster of three: {@code borough.rounds} times, by
 * {@code borough.seed}.
 */
@ProcessTest
@LongTest
@Timeout(value = 6, unit = TimeUnit.HOURS)
class DataFilesFaultTest {
  private static final Integer ROUNDS = Integer.getInteger("borough.rounds");

  @TempDir
  private Path folder;

  private final long seed = Seeds.forTest();
  private final Random random = new Random(seed);
  private Disks disks;
  private LivingCluster cluster;

  @BeforeEach
  void start() {
    System.out.println("-Dborough.seed=" + seed);
    disks = new Disks(folder);
    cluster = disks.newCluster(Transport.BUS);
    run("join:0,join:1,join:2,settle,fill,write");
  }

  @AfterEach
  void stop() {
    cluster.close();
    disks.close();
  }

  private void run(String steps) {
    try {
      Step.parse(steps).forEach(cluster::run);
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError(steps + ": " + e + "\n" + cluster.logs(), e);
    }
  }

  private int detail() {
    return random.nextInt(1_000_000);
  }

  private static int rounds(int usual) {
    return ROUNDS == null ? usual : ROUNDS;
  }

  /** The node is stopped and not killed, so that no shard needs an election but for the damage. */
  @Test
  void aChangedByteAnywhereIsRepairedWhileEveryShardServes() {
    long longestMs = 0;
    long longestRepairMs = 0;
    for (int round = 1; round <= rounds(200); round++) {
      int node = random.nextInt(LivesModel.MAX_NODES);
      run("write:0:" + detail() + ",stop:" + node + ":1,flip:" + node + ":" + detail());
      long begun = System.nanoTime();
      try (Probe probe = cluster.probe()) {
        run("start:" + node + ",settle");
        longestMs = Math.max(longestMs, probe.longestMs());
      }
      long repairedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun);
      longestRepairMs = Math.max(longestRepairMs, repairedMs);
      System.out.printf("%d bytes: every replica followed after %d ms (at most %d); no read took longer than %d ms%n",
          round * DataFiles.FLIPS, repairedMs, longestRepairMs, longestMs);
    }
  }

  @Test
  void everyCopyOfAFolderIsRefusedAndAFolderMayChangeItsPlace() {
    for (int round = 1; round <= rounds(100); round++) {
      int node = random.nextInt(LivesModel.MAX_NODES);
      int other = LivesModel.other(node);
      run("stop:" + node + ",copy:" + node + ",start:" + node + ",write:0:" + detail());
      run("stop:" + node + ",old_copy:" + node + ",stop:" + other + ",swap:" + node);
      run("start:" + node + ",start:" + other + ",clone:" + other + ":" + round + ",settle");
      System.out.printf("round %d: old copy and clone refused, two folders changed places%n", round);
    }
  }

  @Test
  void everyAcknowledgedWriteOutlivesAKillOfAllThatTearsTwoLogs() {
    for (int round = 1; round <= rounds(20); round++) {
      int node = random.nextInt(LivesModel.MAX_NODES);
      run("kill_all:0:19,tear:" + node + ":" + detail() + ",tear:" + LivesModel.other(node) + ":" + detail());
      run("settle");
      System.out.printf("kill %d: every acknowledged write is there%n", round);
    }
  }
}
