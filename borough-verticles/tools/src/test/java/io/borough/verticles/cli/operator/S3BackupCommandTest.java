package io.borough.verticles.cli.operator;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.info.BackupInfo;
import io.borough.info.BackupSpan;
import io.borough.options.BackupOptions;
import io.borough.testing.ProcessTest;
import io.borough.verticles.cli.Run;
import io.borough.verticles.cli.shell.ExitCodes;
import io.borough.verticles.kit.HttpApi;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.kit.LockedBuckets;
import io.borough.verticles.kit.S3Server;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node is backed up to S3Proxy, and restored from it, by the commands. */
@ProcessTest
class S3BackupCommandTest {
  @RegisterExtension
  static final S3Server SERVER = new S3Server(false);

  private static final Buffer LARGE = Buffer.buffer("large");
  private static final Buffer LATER = Buffer.buffer("later");

  @TempDir
  private Path folder;

  @Test
  void backupsToS3AreIncrementalArePrunedSurviveFailuresAndAreRestored() throws IOException {
    String target = SERVER.uri("bucket/borough");
    Path stored = SERVER.bucket("bucket").resolve("borough");
    byte[] value = new byte[500_000];
    new Random(1).nextBytes(value);
    String secondId;

    try (LocalCluster cluster = new LocalCluster(folder.resolve("old")).withShards(1)) {
      Borough node =
          cluster.add(cluster.options(0).setHttpPort(0).setBackup(new BackupOptions().setTo(target).setKeep(1)));
      cluster.awaitSettled();
      String url = "http://127.0.0.1:" + await(node.ring()).nodes().get(0).httpPort();
      assertFails(Run.of("backup", "--url", url), "s3://bucket/borough: there is no bucket bucket");

      Files.createDirectory(SERVER.bucket("bucket"));
      await(node.partition("p").put(LARGE, Buffer.buffer(value)));
      JsonObject first = backUp(url);
      List<Path> ofFirst = filesIn(stored);
      SERVER.set("aws.secretAccessKey", S3Server.SECRET + "-wrong");
      assertFails(Run.of("backup", "--url", url), "the secret access key is wrong");
      assertFails(restore(target), "the secret access key is wrong");
      assertThat(filesIn(stored)).isEqualTo(ofFirst);

      SERVER.set("aws.secretAccessKey", S3Server.SECRET);
      assertThat(Run.of("backup", "verify", "--from", target).out()).contains(first.getString("id"), " 0 problems");
      await(node.partition("p").put(LATER, LATER));
      JsonObject second = backUp(url);
      secondId = second.getString("id");

      assertThat(first.getLong("addedBytes")).isGreaterThan(value.length);
      assertThat(second.getLong("addedBytes")).isLessThan(value.length / 2);
      assertThat(filesIn(stored.resolve("backups"))).containsExactly(stored.resolve("backups/" + secondId + ".json"));
      assertThat(filesIn(stored.resolve("files/" + first.getString("id")))).as("what the second shares")
          .isNotEmpty().hasSizeLessThan(ofFirst.size() - 1);
    }

    assertFails(restore(SERVER.uri("missing/borough")), "there is no bucket missing");
    assertThat(Run.of("backups", "--from", target).out()).contains(secondId);
    assertThat(Run.of("backup", "verify", "--from", target).out()).contains(secondId, " 0 problems");
    Run restored = restore(target);
    assertThat(restored.out()).as(restored.err()).contains(secondId);
    try (LocalCluster cluster = new LocalCluster(folder.resolve("new"))) {
      Borough node = cluster.add(cluster.options(0));
      assertThat(await(node.partition("p").get(LARGE)).getBytes()).isEqualTo(value);
      assertThat(await(node.partition("p").get(LATER))).isEqualTo(LATER);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theLogIsListedPrunedVerifiedAndRestoredInS3AsInAFolder(boolean inS3) throws IOException {
    Path stored = Files.createDirectory(inS3 ? SERVER.bucket("logged") : folder.resolve("target")).resolve("shop");
    String target = inS3 ? SERVER.uri("logged/shop") : stored.toString();
    BackupInfo oldest;
    BackupInfo newest;
    Instant between;

    try (LocalCluster cluster = new LocalCluster(folder.resolve("old")).withShards(1)) {
      Borough node = cluster.add(cluster.options(0).setHttpPort(0)
          .setBackup(new BackupOptions().setTo(target).setKeep(2).setLogEveryMs(3_600_000)));
      cluster.awaitSettled();
      String url = "http://127.0.0.1:" + await(node.ring()).nodes().get(0).httpPort();
      Instant pruned = await(node.admin().backupLog());
      oldest = await(node.admin().backup());
      await(node.partition("p").put(LATER, LATER));
      between = await(node.admin().backupLog());
      await(node.partition("p").put(LATER, LARGE));
      newest = await(node.admin().backup());

      List<BackupSpan> spans = await(node.admin().backupSpans());
      assertThat(spans).map(BackupSpan::backup).containsExactly(oldest.id());
      assertThat(between).isBetween(spans.get(0).from(), spans.get(0).to());
      assertThat(List.of(Run.patient().run("backups", "--url", url), Run.of("backups", "--from", target))).allSatisfy(
          run -> assertThat(run.out()).containsSubsequence("REACHES FROM", spans.get(0).to().toString()));
      assertFails(restoreAt(target, pruned), "before the oldest backup");
    }

    assertThat(Run.of("backup", "verify", "--from", target).out()).contains(" moments, 0 problems");
    Path log = filesIn(stored.resolve("logs/" + newest.id().replace('-', '/'))).get(0);
    Files.write(log, new byte[] {9}, StandardOpenOption.WRITE);
    Run damaged = Run.of("backup", "verify", "--from", target);
    assertThat(damaged.exitCode()).isEqualTo(ExitCodes.DAMAGED);
    assertThat(damaged.out()).contains(log.getFileName() + " (log of shard 1) is damaged");
    Files.delete(log);
    assertThat(Run.of("backup", "verify", "--from", target, "--backup", oldest.id()).out())
        .contains(log.getFileName() + " (log of shard 1) is missing");
    assertThat(Run.of("backup", "verify", "--from", target, "--backup", newest.id()).exitCode()).isZero();

    Run restored = restoreAt(target, between);
    assertThat(restored.out()).as(restored.err()).contains(oldest.id());
    try (LocalCluster cluster = new LocalCluster(folder.resolve("new"))) {
      assertThat(await(cluster.add(cluster.options(0)).partition("p").get(LATER))).isEqualTo(LATER);
    }

    Files.delete(filesIn(stored.resolve("files/" + newest.id())).get(0));
    Run lagging = Run.of("restore", "--from", target, "--skip-incomplete", "--data=" + folder.resolve("lagging"));
    assertThat(lagging.err()).contains("backup " + newest.id() + " is incomplete", log.getFileName().toString());
    assertThat(lagging.out()).contains("backup " + oldest.id() + " of", "from the backup and its log");
  }

  @Test
  void aBucketWithObjectLockTakesABackup() throws IOException {
    Files.createDirectory(SERVER.bucket("locked"));
    try (LockedBuckets locked = new LockedBuckets(SERVER); LocalCluster cluster = new LocalCluster(folder)) {
      backUp(start(cluster, locked.uri("locked/shop")));

      assertThat(Run.of("backup", "verify", "--from", locked.uri("locked/shop")).out()).contains(" 0 problems");
    }
  }

  @Test
  void deniedDeletesAreShownByTheCommandsTheStatusAndTheMetricsUntilTheyAreAllowed() throws IOException {
    Files.createDirectory(SERVER.bucket("denying"));
    try (LockedBuckets locked = new LockedBuckets(SERVER); LocalCluster cluster = new LocalCluster(folder)) {
      String url = start(cluster, locked.uri("denying/shop"));
      HttpApi http = new HttpApi(url);
      locked.deny("DELETE .*");
      backUp(url);
      Run second = Run.patient().run("backup", "--url", url);

      assertThat(second.exitCode()).isZero();
      assertThat(List.of(Run.patient().run("backups", "--url", url).out(), second.err()))
          .allSatisfy(text -> assertThat(text).contains("cleanup has failed", "access is denied"));
      Awaitility.await().untilAsserted(() -> {
        assertThat(http.send("GET", "/status", null).body()).contains("cannot be deleted");
        assertThat(http.send("GET", "/metrics", null).body()).contains("\nborough_backup_cleanup_failed 1");
      });

      locked.deny("GET .*[?&]uploads.*"); // this permission is optional
      backUp(url);
      assertThat(await(cluster.node(0).admin().backups())).hasSize(1);
      assertThat(Run.patient().run("backups", "--url", url).out()).doesNotContain("failed");
      Awaitility.await().untilAsserted(() -> {
        assertThat(http.send("GET", "/status", null).body()).doesNotContain("cannot be deleted");
        assertThat(http.send("GET", "/metrics", null).body()).contains("\nborough_backup_cleanup_failed 0");
      });
    }
  }

  /** Starts a node that keeps one backup, and returns its URL. */
  private static String start(LocalCluster cluster, String target) {
    Borough node = cluster.add(cluster.withShards(1).options(0).setHttpPort(0)
        .setBackup(new BackupOptions().setTo(target).setKeep(1)));
    cluster.awaitSettled();
    return "http://127.0.0.1:" + await(node.ring()).nodes().get(0).httpPort();
  }

  private static JsonObject backUp(String url) {
    Run run = Run.of("backup", "--url", url, "-o", "json");
    assertThat(run.exitCode()).as(run.err()).isZero();
    return new JsonObject(run.out());
  }

  private Run restore(String from) {
    return Run.of("restore", "--from", from, "--data", folder.resolve("new/node-0").toString());
  }

  private Run restoreAt(String from, Instant time) {
    return Run.of("restore", "--from", from, "--at", time.toString(),
        "--data", folder.resolve("new/node-0").toString());
  }

  private static void assertFails(Run run, String cause) {
    assertThat(run.exitCode()).isNotZero();
    assertThat(run.err()).contains(cause).doesNotContain(S3Server.SECRET);
  }

  private static List<Path> filesIn(Path root) throws IOException {
    try (Stream<Path> paths = Files.walk(root)) {
      return paths.filter(Files::isRegularFile).sorted().toList();
    }
  }
}
