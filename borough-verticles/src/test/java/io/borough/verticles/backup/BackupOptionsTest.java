package io.borough.verticles.backup;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.info.BackupInfo;
import io.borough.info.BackupStatus;
import io.borough.options.BackupOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.Transport;
import io.borough.testing.Futures;
import io.borough.testing.LongTest;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the options of backups make a node do. */
@NodeTest
class BackupOptionsTest {
  private static final Buffer KEY = Buffer.buffer("k");

  @TempDir
  private Path folder;

  @Test
  void aScheduleMakesBackupsByItselfAndTheyShareTheirTables() {
    try (LocalCluster cluster = new LocalCluster(folder.resolve("cluster")).withShards(1)) {
      Borough node = cluster.add(cluster.options(0).setBackup(new BackupOptions()
          .setTo(folder.resolve("to").toString()).setEveryMs(1_000).setKeep(100).setBytesPerSecond(500_000)));
      byte[] noise = new byte[600_000];
      new Random(1).nextBytes(noise);
      await(node.partition("p").put(KEY, Buffer.buffer(noise)));

      BackupStatus halfway = Awaitility.await().atMost(Duration.ofSeconds(60)).until(
          () -> await(node.admin().backupStatus()), now -> now.doneBytes() > 50_000 && now.doneBytes() < noise.length);
      assertThat(halfway.totalBytes()).isGreaterThan(noise.length);
      List<BackupInfo> made = Awaitility.await().atMost(Duration.ofSeconds(60)).until(
          () -> await(node.admin().backups()), all -> all.stream().anyMatch(each -> each.number() > halfway.running()));
      BackupInfo later = made.get(made.size() - 1);
      assertThat(later.bytes()).isGreaterThan(noise.length);
      assertThat(later.addedBytes()).isLessThan(noise.length / 10);
    }
  }

  @Test
  void aNodeWithoutATargetSaysSoAndNodesWithDifferentFoldersCompleteNoBackup() {
    try (LocalCluster cluster = new LocalCluster(folder.resolve("cluster")).withShards(2)) {
      Borough first = cluster.add(cluster.options(0));
      assertThat(Futures.failure(first.admin().backup())).hasMessageContaining("backup.to: node " + first.nodeId());
      await(cluster.nodes().remove(0).stop());

      for (int i = 0; i < 2; i++) {
        cluster.add(cluster.options(i).setBackup(new BackupOptions().setTo(folder.resolve("own-" + i).toString())));
      }
      cluster.awaitSettled();
      assertThat(Futures.failure(cluster.node(0).admin().backup())).hasMessageContaining("the same place on all nodes");
      assertThat(await(cluster.node(1).admin().backups())).isEmpty();
    }
  }

  @Test
  @LongTest
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void aNodeWithHundredsOfShardsIsBackedUpAtTheFirstAttempt() {
    try (LocalCluster cluster = new LocalCluster(folder.resolve("cluster")).withShards(500)) {
      BoroughOptions options = cluster.options(0).setStartTimeoutMs(300_000).setMaxValueBytes(1 << 16)
          .setMaxBatchBytes(1 << 20).setBackup(new BackupOptions().setTo(folder.resolve("to").toString()));
      options.getRaft().setMaxEntryBytes(5 << 18); // each replica takes that much direct memory
      Borough node = Borough.create(options);
      cluster.nodes().add(node);
      node.start().await();
      cluster.awaitSettled();

      assertThat(node.admin().backup().await()).extracting(BackupInfo::number, BackupInfo::shards)
          .containsExactly(1L, 500);
    }
  }

  @Test
  void aTargetWithinTheDataFolderIsRefused() {
    BoroughOptions options = new BoroughOptions().setDataDir(folder.toString()).setTransport(Transport.SOCKETS)
        .setBackup(new BackupOptions().setTo(folder.resolve("backups").toString()));

    assertThat(Futures.failure(Borough.create(options).start())).hasMessageContaining("is within the data folder");
    assertThat(folder).isEmptyDirectory();
  }

  @ParameterizedTest
  @CsvSource({"data, disk/data, disk/data/backups", "to, data, to/backups", "to, data/backups, to",
      "data/shards, disk/data, disk/data/backups"})
  void aLinkDoesNotHideThatATargetIsWithinTheDataFolder(String link, String linked, String to) throws IOException {
    Files.createDirectories(folder.resolve("disk/data"));
    Path parent = Files.createDirectories(folder.resolve(link).getParent());
    Files.createSymbolicLink(folder.resolve(link), parent.relativize(folder.resolve(linked)));

    assertRefused(folder.resolve(to).toString(), "is within the data folder");
  }

  @ParameterizedTest
  @ValueSource(strings = {"'s3://bucket/shop'", "\"/mnt/backups\"", "s3//bucket/shop", "=s3://bucket",
      "arn:aws:s3:::bucket/shop"})
  void aQuotedOrMistypedTargetIsRefusedAtTheStart(String to) {
    assertRefused(to, "backup.to: ");
  }

  private void assertRefused(String to, String reason) {
    try (LocalCluster cluster = new LocalCluster(folder).withShards(1)) {
      assertThatThrownBy(() -> cluster.add(cluster.options(0).setDataDir(folder.resolve("data").toString())
          .setBackup(new BackupOptions().setTo(to)))).hasStackTraceContaining(reason);
    }
  }
}
