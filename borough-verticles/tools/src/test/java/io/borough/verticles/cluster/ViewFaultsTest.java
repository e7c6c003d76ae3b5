package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;

import io.borough.Borough;
import io.borough.View;
import io.borough.options.BoroughOptions;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.testing.Seeds;
import io.borough.verticles.kit.ForkedCluster;
import io.borough.verticles.kit.ForkedNode;
import io.borough.verticles.kit.PowerCutDisk;
import io.borough.verticles.kit.history.ViewWorkload;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A view of random writes while its nodes are lost, and the data nodes are killed, moved and lose their power. */
@ProcessTest
@LongTest
class ViewFaultsTest {
  private static final long DISK_BYTES = 1L << 30;
  private static final long SEED = Seeds.forTest();

  private final Random random = new Random(SEED);
  private final List<PowerCutDisk> disks = new ArrayList<>();

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void aViewEqualsItsFunctionOverAScanAfterKillsMovesAndPowerCuts(@TempDir Path folder) {
    IntStream.range(0, 3).mapToObj(i -> PowerCutDisk.of(folder.resolve("disk-" + i), DISK_BYTES))
        .flatMap(Optional::stream).forEach(disks::add);
    System.out.println(disks.size() == 3 ? "with power cuts" : "file systems cannot be mounted here: no power cuts");
    ForkedCluster cluster = new ForkedCluster(folder).onSockets();
    try {
      cluster.start(IntStream.range(0, 3).mapToObj(i -> disks.size() < 3 ? cluster.make()
          : cluster.make().keeping(disks.get(i).folder().resolve("data"))).toList());
      ViewWorkload load = new ViewWorkload(cluster.client(new BoroughOptions()), "faults", SEED);
      List<Borough> keepers = List.of(cluster.client(new BoroughOptions()), cluster.client(new BoroughOptions()));
      keepers.forEach(load::declare);
      for (int round = 0; round < Integer.getInteger("borough.rounds", 5); round++) {
        under(load, () -> loseFollower(keepers, load));
        under(load, () -> {
          cluster.node(random.nextInt(3)).kill();
          cluster.restore();
        });
        under(load, () -> cutPower(cluster));
      }
      under(load, () -> {
        cluster.launch(cluster.make()).awaitReady();
        cluster.awaitSettled();
      });
    } finally {
      ForkedNode.killAll(cluster.nodes());
      disks.forEach(PowerCutDisk::close); // before the cluster deletes their folder
      cluster.close();
    }
  }

  private static void under(ViewWorkload load, Runnable fault) {
    load.write(100);
    CompletableFuture<Void> done = CompletableFuture.runAsync(fault, task -> new Thread(task, "fault").start());
    while (!done.isDone()) {
      load.write(8);
    }
    done.join();
    load.write(100);
    load.verify();
  }

  private static void loseFollower(List<Borough> keepers, ViewWorkload load) {
    View view = load.declare(keepers.get(0));
    await(view.awaitCurrent(Duration.ofSeconds(60)));
    int lost = await(view.info()).node().equals(keepers.get(0).nodeId()) ? 0 : 1;
    await(keepers.get(lost).stop());
    await(load.declare(keepers.get(1 - lost)).awaitCurrent(Duration.ofSeconds(60)));
    await(keepers.get(lost).start());
  }

  private void cutPower(ForkedCluster cluster) {
    disks.forEach(PowerCutDisk::cut);
    ForkedNode.killAll(cluster.nodes());
    disks.forEach(PowerCutDisk::restore);
    cluster.restore();
  }
}
