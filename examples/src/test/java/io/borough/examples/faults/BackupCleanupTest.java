package io.borough.examples.faults;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Admin;
import io.borough.info.BackupInfo;
import io.borough.options.BoroughOptions;
import io.borough.testing.Futures;
import io.borough.testing.NodeTest;
import io.borough.verticles.backup.store.BackupStore;
import io.borough.verticles.backup.store.BackupStores;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is deleted from a target while backups fail. */
@NodeTest
class BackupCleanupTest {
  private static final int VALUE_BYTES = 400_000;

  private final Random random = new Random(1);

  @TempDir
  private Path folder;

  private LocalCluster cluster;

  @BeforeEach
  void prepare() {
    cluster = new LocalCluster(folder.resolve("cluster")).withShards(1);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private Admin restart(int keep, long maxBytes) {
    if (!cluster.nodes().isEmpty()) {
      await(cluster.nodes().remove(0).stop());
    }
    BoroughOptions options = cluster.options(0);
    options.getBackup().setTo("stepped://0" + folder.resolve("to") + "?" + maxBytes).setKeep(keep);
    return cluster.add(options).admin();
  }

  private void write() {
    byte[] value = new byte[VALUE_BYTES];
    random.nextBytes(value);
    await(cluster.node(0).partition("p").put(Buffer.buffer("k"), Buffer.buffer(value)));
  }

  private Map<String, Long> files() throws IOException {
    try (BackupStore store = BackupStores.open("--from", folder + "/to")) {
      return store.list("files/");
    }
  }

  private long usedBytes() throws IOException {
    return files().values().stream().reduce(0L, Long::sum);
  }

  @Test
  void aLowerKeepFreesAFullTargetAndSparesTheNewestBackup() throws IOException {
    Admin admin = restart(100, Long.MAX_VALUE);
    BackupInfo newest;
    do { // until a compaction has replaced the tables of the first backups
      write();
      newest = await(admin.backup());
    } while (usedBytes() < 3 * newest.bytes());
    long full = usedBytes();
    admin = restart(100, full);
    write();
    assertThat(Futures.failure(admin.backup())).hasMessageContaining("No space left");

    admin = restart(1, full);
    SteppedStores.failAt("put files/", new IOException("broken"));
    assertThat(Futures.failure(admin.backup())).hasMessageContaining("broken");
    assertThat(await(admin.backups())).containsExactly(newest);
    assertThat(await(admin.backup()).number()).isGreaterThan(newest.number());
  }

  @Test
  void theFilesOfAFailedBackupStayForTheNextOneUnlessTheTargetIsFull() throws IOException {
    Admin admin = restart(7, Long.MAX_VALUE);
    write();
    await(admin.backup());
    Map<String, Long> complete = files();
    write();

    failBackup(admin, "broken");
    assertThat(files()).hasSizeGreaterThan(complete.size());
    failBackup(admin, "No space left on device");
    assertThat(files()).isEqualTo(complete);
    await(admin.backup());
  }

  @Test
  void theFilesOfFailedBackupsDoNotPileUp() throws IOException {
    Admin admin = restart(7, Long.MAX_VALUE);
    for (int i = 0; i < 12; i++) {
      write();
      failBackup(admin, "broken");
    }

    assertThat(usedBytes()).isLessThan(10 * VALUE_BYTES);
  }

  /** Fails a backup when it has uploaded all its files. */
  private static void failBackup(Admin admin, String cause) {
    SteppedStores.failAt("put backups/", new IOException(cause));
    assertThat(Futures.failure(admin.backup())).hasMessageContaining(cause);
    await(admin.backups()); // which waits for the cleanup
  }
}
