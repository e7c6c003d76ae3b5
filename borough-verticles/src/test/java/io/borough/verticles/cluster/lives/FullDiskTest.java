package io.borough.verticles.cluster.lives;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.ForkedNode;
import io.borough.verticles.kit.HttpApi;
import io.borough.verticles.kit.PowerCutDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A disk on which somebody else has suddenly left no byte free. */
@ProcessTest
@LongTest
class FullDiskTest {
  @Test
  @Timeout(value = 5, unit = TimeUnit.MINUTES)
  void theOnlyNodeWritesAgainWithoutARestartWhenThereIsRoom(@TempDir Path folder) throws IOException {
    Path options = Files.writeString(folder.resolve("options.json"), "{\"storage\":{\"minFreeBytes\":0}}");
    PowerCutDisk own = PowerCutDisk.of(folder.resolve("disk"), 256 << 20).orElse(null);
    assumeTrue(own != null, "file systems cannot be made here");
    Machine.Disk disk = new Machine.Disk(folder.resolve("disk"), own);
    try (own; ForkedNode node = new ForkedNode(folder, List.of("-Xmx256m"), List.of("--http-port", "0"))) {
      HttpApi api = node.keeping(disk.data()).launch("--config", options.toString()).awaitReady().api();
      String large = "v".repeat(1 << 20);
      assertThat(api.put("p", "before", "1").status()).isEqualTo(204);
      disk.fill(0);
      Awaitility.await().atMost(1, TimeUnit.MINUTES).until(() -> api.put("p", "k", large).status() != 204);
      assertThat(node.errors()).contains("No space left on device");
      disk.free();
      Awaitility.await().atMost(2, TimeUnit.MINUTES).until(() -> api.put("p", "k", large).status() == 204);
      assertThat(api.get("p", "before").body()).isEqualTo("1");
    }
  }
}
