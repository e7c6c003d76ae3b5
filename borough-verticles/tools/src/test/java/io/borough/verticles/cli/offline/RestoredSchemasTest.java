package io.borough.verticles.cli.offline;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.options.BoroughOptions;
import io.borough.options.Transport;
import io.borough.testing.Futures;
import io.borough.testing.NodeTest;
import io.borough.verticles.cli.Run;
import io.borough.verticles.schema.Tills;
import io.vertx.core.Future;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The check of schemas in a cluster that is restored from a backup. */
@NodeTest
class RestoredSchemasTest {
  @TempDir
  Path folder;
  private Borough node;

  @AfterEach
  void stop() {
    if (node != null) {
      await(node.stop());
    }
  }

  private <T> Future<Void> start(String data, Class<T> price, String task) {
    stop();
    BoroughOptions options = new BoroughOptions().setTransport(Transport.SOCKETS).setShards(1)
        .setDataDir(folder.resolve(data).toString()).setRequestTimeoutMs(Futures.PATIENCE.toMillis());
    options.getBackup().setTo(folder.resolve("backups").toString());
    node = Borough.create(options);
    return node.start(() -> Future.all(Tills.storing("till/*", price, null, new AtomicInteger()).apply(node),
        Tills.charging(task, new AtomicInteger()).apply(node)));
  }

  @Test
  void aPausedClusterRefusesUnsafeCodeAndStartsWithTheSameOrSafeCode() {
    await(start("first", Integer.class, "charge"));
    await(node.request("pay/1", Payload.of("")));
    await(node.admin().backup());
    Run.of("restore", "--from", folder.resolve("backups").toString(), "--data", folder.resolve("new").toString());

    assertThat(failure(start("new", String.class, "debit")).getMessage()).contains("to String", "charge", "pay/1");
    await(start("new", Integer.class, "charge"));
    await(start("new", Long.class, "charge"));
  }
}
