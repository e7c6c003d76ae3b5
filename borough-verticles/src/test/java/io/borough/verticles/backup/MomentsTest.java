package io.borough.verticles.backup;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Admin;
import io.borough.impl.topology.ShardId;
import io.borough.info.BackupStatus;
import io.borough.options.BackupOptions;
import io.borough.options.BoroughOptions;
import io.borough.testing.Futures;
import io.borough.testing.NodeTest;
import io.borough.verticles.backup.store.BackupStores;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Chain;
import io.borough.verticles.backup.store.LogFile;
import io.borough.verticles.backup.store.Moment;
import io.borough.verticles.backup.store.MomentId;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.raft.log.SegmentFile;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Random;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How a cluster writes its log to the target of backups. */
@NodeTest
class MomentsTest {
  private static final long NEVER_MS = 86_400_000;
  private static final ShardId SHARD = ShardId.of(1);

  @TempDir
  private Path folder;
  private LocalCluster cluster;
  private BackupOptions backup;
  private BackupTarget target;

  @BeforeEach
  void prepare() {
    cluster = new LocalCluster(folder.resolve("cluster")).withShards(1);
    backup = new BackupOptions().setTo(folder.resolve("to").toString()).setLogEveryMs(NEVER_MS);
    target = new BackupTarget(BackupStores.open("to", backup.getTo()));
  }

  @AfterEach
  void close() {
    cluster.close();
    target.close();
  }

  @Test
  void theChainContinuesOverAPurgeARestartANewReplicaAndABackup() {
    start(0);
    await(admin().backupLog());
    BackupStatus first = await(admin().backupStatus());
    put("before the purge");
    purgeLog();
    await(cluster.nodes().remove(0).stop());
    start(0);
    start(1); // its replica is asked first, and lacks the entries
    cluster.awaitSettled();
    assertThat(replica().resolve("kept")).isNotEmptyDirectory();
    await(admin().backupLog());
    assertThat(await(admin().backupStatus()).completeTime()).isEqualTo(first.completeTime());
    patiently().untilAsserted(() -> assertThat(replica().resolve("kept")).isEmptyDirectory());

    put("before the backup");
    await(admin().backup());
    put("after the backup");
    Instant time = await(admin().backupLog());
    assertThat(entries(chain().from(target.ids().get(0))))
        .contains("before the purge", "before the backup", "after the backup");
    assertThat(entries(chain().toMoment(time.toEpochMilli()))).contains("after the backup");
  }

  @Test
  void missingEntriesBeginANewChainWithAFullBackup() {
    backup.setLogBytes(0);
    start(0);
    await(admin().backupLog());
    purgeLog();
    await(admin().backupLog());
    assertThat(chain().spans()).hasSize(2);
    assertThat(chain().isWhole()).isTrue();
    assertThat(await(admin().backupStatus()).log().failure()).isNull();
  }

  @Test
  void aTargetThatFailsIsShownAndLosesNothingAndOneThatWasEmptiedGetsABackup() throws IOException {
    start(0);
    await(admin().backupLog());
    Path logs = folder.resolve("to").resolve(Path.of(target.ids().get(0).logFile("")).getName(0));
    Files.move(logs, folder.resolve("away"));
    Files.createFile(logs);
    put("during the failure");
    assertThat(Futures.failure(admin().backupLog())).hasMessageContaining("cannot write");
    BackupStatus status = await(admin().backupStatus());
    assertThat(status.failure()).isNull();
    assertThat(status.toJson().getJsonObject("log").getJsonObject("failure").getString("code"))
        .isEqualTo("BACKUP_FAILED");

    Files.move(folder.resolve("away"), logs, StandardCopyOption.REPLACE_EXISTING);
    await(admin().backupLog());
    assertThat(entries(chain().toNewest())).contains("during the failure");

    DurableFiles.delete(folder.resolve("to"));
    await(admin().backupLog());
    assertThat(chain().isWhole()).isTrue();
  }

  @Test
  void momentsComeByThemselvesAndAnIdleShardUploadsNoFile() {
    backup.setLogEveryMs(1_000);
    start(0);
    await(admin().backupLog());
    patiently().until(() -> target.log().newest(target.ids().get(0)).files().isEmpty());
    put("after the rest");
    patiently().until(() -> entries(chain().toNewest()).contains("after the rest"));
  }

  @Test
  void momentsGoOnWhileABackupUploads() {
    start(0);
    await(admin().backupLog());
    putNoise();
    await(admin().backupLog());
    await(cluster.nodes().remove(0).stop());
    backup.setBytesPerSecond(2_000);
    start(0);
    await(admin().startBackup());
    patiently().until(() -> await(admin().backupStatus()).totalBytes() > 0);
    put("during the upload");
    await(admin().backupLog());
    assertThat(await(admin().backupStatus()).running()).isPositive();
    assertThat(entries(chain().toNewest())).contains("during the upload");
  }

  @Test
  void withoutTheOptionARequestNamesIt() {
    backup.setLogEveryMs(0);
    start(0);
    assertThat(Futures.failure(admin().backupLog())).hasMessageContaining("--backup-log-every");
    assertThat(await(admin().backupStatus()).log()).isNull();
  }

  private void start(int index) {
    BoroughOptions options = cluster.options(index).setBackup(backup);
    options.getRaft().setSnapshotLogBytes(1 << 20).setPreserveLogEntries(0);
    cluster.add(options);
  }

  private Admin admin() {
    return cluster.node(0).admin();
  }

  private void put(String text) {
    await(cluster.node(0).partition("p").put(Buffer.buffer("text"), Buffer.buffer(text)));
  }

  private void putNoise() {
    byte[] noise = new byte[600_000];
    new Random(1).nextBytes(noise);
    await(cluster.node(0).partition("p").put(Buffer.buffer("noise"), Buffer.buffer(noise)));
  }

  private void purgeLog() {
    patiently().until(() -> {
      putNoise();
      return SegmentFile.firstIndex(replica().resolve("current")) > 0;
    });
  }

  private Path replica() {
    return Path.of(cluster.options(0).getDataDir(), "shards",
        target.log().newest(target.ids().get(0)).cut(SHARD).groupId().toString());
  }

  private Chain chain() {
    return target.log().chain(target.ids().get(0));
  }

  /** Returns the small entries of a route as text, and checks that they continue its backup without a gap. */
  private String entries(Chain.Route route) {
    StringBuilder text = new StringBuilder();
    long index = route.base().shards().get(0).applied().index();
    for (MomentId id : route.moments()) {
      Moment moment = target.log().moment(id);
      if (!moment.files().isEmpty()) {
        try (LogFile.Reader reader = target.log().open(moment, moment.cut(SHARD))) {
          for (LogFile.Entry entry = reader.next(); entry != null; entry = reader.next()) {
            assertThat(entry.index()).isLessThanOrEqualTo(index + 1);
            index = entry.index();
            if (entry.commands() != null && entry.commands().length < 1_000) {
              text.append(new String(entry.commands(), StandardCharsets.ISO_8859_1));
            }
          }
        }
      }
      assertThat(moment.cut(SHARD).index()).isEqualTo(index);
    }
    return text.toString();
  }

  private static ConditionFactory patiently() {
    return Awaitility.await().atMost(Duration.ofSeconds(60));
  }
}
