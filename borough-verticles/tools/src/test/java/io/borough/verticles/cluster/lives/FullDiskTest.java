package io.borough.verticles.cluster.lives;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.borough.Partition;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.options.BoroughOptions;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.DiskUse;
import io.borough.verticles.kit.ForkedNode;
import io.borough.verticles.kit.HttpApi;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.kit.PowerCutDisk;
import io.borough.verticles.raft.server.GermanLocaleTest;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real disks that run full. */
@ProcessTest
@LongTest
class FullDiskTest {
  @ParameterizedTest(name = "in German: {0}")
  @ValueSource(booleans = {false, true})
  @Timeout(value = 5, unit = TimeUnit.MINUTES)
  void theOnlyNodeWritesAgainWithoutARestartWhenThereIsRoom(boolean german, @TempDir Path folder) throws IOException {
    Path options = Files.writeString(folder.resolve("options.json"), "{\"storage\":{\"minFreeBytes\":0}}");
    PowerCutDisk own = PowerCutDisk.of(folder.resolve("disk"), 256 << 20).orElse(null);
    assumeTrue(own != null, "file systems cannot be made here");
    Machine.Disk disk = new Machine.Disk(folder.resolve("disk"), own);
    try (own; ForkedNode node = new ForkedNode(folder, List.of("-Xmx256m"), List.of("--http-port", "0"))) {
      node.given(german ? GermanLocaleTest.GERMAN : Map.of("LC_ALL", "C.UTF-8", "LANGUAGE", "en"));
      HttpApi api = node.keeping(disk.data()).launch("--config", options.toString()).awaitReady().api();
      String large = "v".repeat(1 << 20);
      assertThat(api.put("p", "before", "1").status()).isEqualTo(204);
      disk.fill(0);
      Awaitility.await().atMost(1, TimeUnit.MINUTES).until(() -> api.put("p", "k", large).status() != 204);
      assertThat(node.errors()).containsAnyOf("No space left on device", "kein Speicherplatz");
      disk.free();
      Awaitility.await().atMost(2, TimeUnit.MINUTES).until(() -> api.put("p", "k", large).status() == 204);
      assertThat(api.get("p", "before").body()).isEqualTo("1");
    }
  }

  /** The disks hold 224 MiB, and only 64 MiB must be free: RocksDB's own compactions run into their end, too. */
  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void twoOfThreeNodesThatWritesHaveFilledAreEmptiedByADrop(@TempDir Path folder) {
    try (PowerCutDisk second = PowerCutDisk.of(folder.resolve("second"), 256 << 20).orElse(null);
        PowerCutDisk third = PowerCutDisk.of(folder.resolve("third"), 256 << 20).orElse(null)) {
      assumeTrue(second != null && third != null, "file systems cannot be made here");
      List<Path> disks = List.of(folder.resolve("cluster"), second.folder(), third.folder());
      try (LocalCluster cluster = new LocalCluster(disks.get(0))) {
        for (Path disk : disks) {
          BoroughOptions options = cluster.options(0).setShards(1).setDataDir(disk.resolve("data").toString());
          options.getStorage().setMinFreeBytes(64 << 20);
          options.getRaft().setFsync(true); // a full disk may show only when the log is synced
          cluster.add(options);
        }
        cluster.awaitSettled();
        Partition partition = cluster.node(0).partition("p");
        Random random = new Random(1); // only so that values cannot be compressed
        // Paced, so that the disks are polled in time; until no more room can be reclaimed.
        Awaitility.await().pollInterval(100, TimeUnit.MILLISECONDS).during(15, TimeUnit.SECONDS)
            .atMost(5, TimeUnit.MINUTES).until(() -> isRefused(partition, random));
        await(partition.drop());
        Awaitility.await().atMost(2, TimeUnit.MINUTES).untilAsserted(() ->
            assertThat(disks).allSatisfy(disk -> assertThat(DiskUse.bytes(disk.resolve("data"))).isLessThan(24 << 20)));
        Awaitility.await().atMost(1, TimeUnit.MINUTES).until(() -> !isRefused(partition, random));
      }
    }
  }

  private static boolean isRefused(Partition partition, Random random) {
    byte[] value = new byte[1 << 20];
    random.nextBytes(value);
    return await(partition.put(Buffer.buffer().appendLong(random.nextLong()), Buffer.buffer(value))
        .map(false).otherwise(failure -> Failures.of(failure).code() == ErrorCode.DISK_FULL));
  }
}
