package io.borough.examples.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.options.BoroughOptions;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.testing.Seeds;
import io.borough.verticles.kit.ForkedCluster;
import io.borough.verticles.kit.ForkedNode;
import io.borough.verticles.kit.HttpApi;
import io.borough.verticles.kit.PowerCutDisk;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Node processes that are killed, lose their power where the machine allows that, and pass their replicas on. A power
 * cut or a move may shorten a history, so a cursor may be compacted, but no feed may differ from a scan.
 */
@ProcessTest
@LongTest
class FeedsOfProcessesTest {
  private static final long DISK_BYTES = 1L << 30; // of which only the written blocks take space
  private static final int ROUNDS = Integer.getInteger("borough.feedRounds", 3);

  @TempDir
  private Path folder;

  private final long seed = Seeds.forTest();
  private final Random random = new Random(seed);
  private final List<PowerCutDisk> disks = new ArrayList<>();
  private ForkedCluster cluster;
  private Borough client;

  @BeforeEach
  void start() {
    System.out.println("feeds of processes: -Dborough.seed=" + seed);
    cluster = new ForkedCluster(folder).onSockets();
    IntStream.range(0, 3).mapToObj(index -> PowerCutDisk.of(folder.resolve("disk-" + index), DISK_BYTES))
        .flatMap(Optional::stream).forEach(disks::add);
    cluster.start(IntStream.range(0, 3)
        .mapToObj(index -> disks.size() < 3 ? make() : make().keeping(disks.get(index).folder().resolve("data")))
        .toList());
    client = cluster.client(new BoroughOptions().setRequestTimeoutMs(60_000));
  }

  private ForkedNode make() {
    return cluster.make().given(Map.of("BOROUGH_FEED_WINDOW_BYTES", "64KiB", "BOROUGH_FEED_HISTORY_BYTES", "4MiB"));
  }

  @AfterEach
  void stop() {
    ForkedNode.killAll(cluster.nodes());
    disks.forEach(PowerCutDisk::close);
    try {
      cluster.assertNoThreadWasBlocked();
    } finally {
      cluster.close();
    }
  }

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void aReplayFromAnyCursorEqualsAScanAfterKillsPowerCutsAndMoves() {
    int compacted = trial(trial -> {
      cluster.node(random.nextInt(3)).kill();
      trial.awaitWritten(200);
      ForkedNode.killAll(cluster.nodes());
      cluster.restore();
    });
    assertThat(compacted).as("cursors that kills have compacted").isZero();
    if (disks.size() == 3) {
      assertThat(trial(trial -> cutPower(List.of(0)))).as("beside two replicas with a whole history").isZero();
      trial(trial -> cutPower(List.of(0, 1, 2)));
    }
    trial(this::replaceANode);
  }

  /** Injects a fault in each round, and returns the number of compacted cursors. */
  private int trial(Consumer<FeedTrial> fault) {
    try (FeedTrial trial = new FeedTrial(client, random.nextLong())) {
      for (int round = 0; round < ROUNDS; round++) {
        trial.awaitWritten(200 + random.nextInt(300));
        fault.accept(trial);
      }
      trial.awaitWritten(200);
      return trial.verify(20);
    }
  }

  private void cutPower(List<Integer> indexes) {
    indexes.forEach(index -> disks.get(index).cut());
    ForkedNode.killAll(indexes.stream().map(cluster::node).toList());
    indexes.forEach(index -> disks.get(index).restore());
    cluster.restore();
  }

  private void replaceANode(FeedTrial trial) {
    HttpApi api = cluster.launch(make()).awaitReady().api();
    ForkedNode leaving = cluster.node(random.nextInt(3));
    Awaitility.await().atMost(60, TimeUnit.SECONDS)
        .until(() -> api.send("POST", "/nodes/" + leaving.nodeId() + "/leave", "").status() == 202);
    Awaitility.await().atMost(5, TimeUnit.MINUTES).until(() -> !leaving.isAlive());
    cluster.nodes().remove(leaving);
    cluster.awaitSettled();
  }
}
