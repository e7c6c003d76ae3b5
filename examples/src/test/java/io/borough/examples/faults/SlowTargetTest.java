package io.borough.examples.faults;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.error.ErrorCode;
import io.borough.impl.async.NodeClock;
import io.borough.info.BackupInfo;
import io.borough.info.BackupStatus;
import io.borough.options.BoroughOptions;
import io.borough.testing.ManualTicker;
import io.borough.testing.NodeTest;
import io.borough.verticles.NodeProvider;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A target hangs, and the node's ticker skips the minute for which a backup waits. */
@NodeTest
class SlowTargetTest {
  private static final Buffer KEY = Buffer.buffer("k");

  private final ManualTicker skipped = new ManualTicker();

  @Test
  void aTargetThatTakesNoByteFailsTheBackupByThatCauseAndHarmsNothing(@TempDir Path folder) {
    try (LocalCluster cluster = new LocalCluster(folder.resolve("cluster")).withShards(1)) {
      BoroughOptions options = cluster.options(0);
      options.getBackup().setTo("stepped://0" + folder.resolve("target"));
      Borough node = NodeProvider.dataNode(null, options, () -> System.nanoTime() + skipped.nanos(), NodeClock.SYSTEM);
      cluster.nodes().add(node);
      await(node.start());
      BackupInfo before = await(node.admin().backup());
      await(node.partition("p").put(KEY, KEY));
      CompletableFuture<Integer> hanging = SteppedStores.hangAt("put files/");
      await(node.admin().startBackup());
      await(Future.fromCompletionStage(hanging));

      BackupStatus.Failure failure = Awaitility.await().pollInterval(Duration.ofMillis(100)).ignoreExceptions()
          .atMost(SagasUnderFaultsTest.LIMIT).until(() -> {
            skipped.advanceMs(3_000); // much less than the silence after which a node abandons an upload
            return await(node.admin().backupStatus()).failure();
          }, Objects::nonNull);

      assertThat(failure.code()).isEqualTo(ErrorCode.BACKUP_FAILED);
      assertThat(failure.message()).contains("too slow", node.nodeId());
      Awaitility.await().untilAsserted(() ->
          assertThat(Path.of(options.getDataDir(), "shards", ".backup")).as("the checkpoints").isEmptyDirectory());
      await(node.partition("p").put(KEY, KEY));
      assertThat(await(node.admin().backups())).containsExactly(before);
      SteppedStores.release();
      assertThat(await(node.admin().backup()).number()).isGreaterThan(failure.number());
    }
  }
}
