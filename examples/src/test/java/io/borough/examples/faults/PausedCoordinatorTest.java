package io.borough.examples.faults;

import static io.borough.testing.Futures.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Admin;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Configure;
import io.borough.junit5.TestNode;
import io.borough.options.BoroughOptions;
import io.borough.testing.NodeTest;
import io.vertx.core.Future;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The coordinator of a backup is paused until another node has made the backup, and still believes that it leads. */
@NodeTest
@BoroughTest(nodes = 3, perTest = true, callSeconds = 60)
class PausedCoordinatorTest {
  @TempDir
  private static Path target;

  @Configure
  static void configure(BoroughOptions options, TestNode node) {
    options.getBackup().setTo("stepped://" + node.index() + target);
  }

  @Test
  void aDeposedCoordinatorLogsNoFailureOfItsAttempt(BoroughCluster cluster) {
    Admin admin = cluster.borough().admin();
    CompletableFuture<Integer> reached = SteppedStores.hangAt("put backups/");
    await(admin.startBackup());
    TestNode coordinator = cluster.node(await(Future.fromCompletionStage(reached))).pause();
    SteppedStores.release();
    Awaitility.await().atMost(SagasUnderFaultsTest.LIMIT).ignoreExceptions()
        .until(() -> await(admin.backupStatus()).complete() > 0);
    PrintStream stderr = System.err;
    ByteArrayOutputStream log = new ByteArrayOutputStream();
    System.setErr(new PrintStream(log, true, UTF_8));
    try {
      coordinator.resume();
      await(coordinator.borough().admin().backup());
    } finally {
      System.setErr(stderr);
    }

    assertThat(log.toString(UTF_8)).doesNotContainPattern("Backup \\d+ has failed");
  }
}
