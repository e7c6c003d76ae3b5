package io.borough.verticles.cli.operator;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failureCode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.Change;
import io.borough.ChangeOptions;
import io.borough.Partition;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ScanOptions;
import io.borough.TaskResult;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.error.ErrorCode;
import io.borough.info.BackupInfo;
import io.borough.info.NodeInfo;
import io.borough.info.RingInfo;
import io.borough.options.ActorOptions;
import io.borough.options.BackupOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.SecurityOptions;
import io.borough.options.TaskOptions;
import io.borough.options.Transport;
import io.borough.testing.NodeTest;
import io.borough.testing.Seeds;
import io.borough.verticles.access.AccessRole;
import io.borough.verticles.access.Grant;
import io.borough.verticles.access.Tokens;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupStores;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Chain;
import io.borough.verticles.backup.store.Manifest;
import io.borough.verticles.cli.Run;
import io.borough.verticles.cluster.lives.DataFiles;
import io.borough.verticles.kit.FeedRecorder;
import io.borough.verticles.kit.HttpApi;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.kit.PatientCalls;
import io.borough.verticles.offline.BackupVerifier;
import io.borough.verticles.offline.Restore;
import io.borough.verticles.ring.DataFolder;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node is backed up to a folder, and restored, by the commands. The tests share the node and its first backup. */
@NodeTest
class BackupCommandTest {
  private static final String READER = Tokens.create();
  private static final String OPERATOR = Tokens.create();
  private static final Buffer KEY = Buffer.buffer("k");
  private static final int PARTITIONS = 20;

  @TempDir
  private static Path shared;

  private static LocalCluster cluster;
  private static Borough node;
  private static String url;
  private static Path target;
  private static Path first; // a copy of the target with the first backup alone
  private static String firstId;
  private static long laterRevision;

  @TempDir
  private Path folder;

  /** Has a timer, a message and a task under way after its first turn, and notes each when it has ended. */
  private static final class Worker extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      if (turn.sender() != null) {
        turn.put(Buffer.buffer("message"), KEY);
      } else {
        turn.setTimer("t", Duration.ZERO, Payload.of(null));
        turn.send(turn.partition(), Payload.of(null));
        turn.startTask("t", "mail", Payload.of(null));
      }
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> timer(Turn turn, Timer timer) {
      turn.put(Buffer.buffer("timer"), KEY);
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> taskEnded(Turn turn, TaskResult result) {
      turn.put(Buffer.buffer("task"), KEY);
      return Future.succeededFuture();
    }
  }

  @BeforeAll
  static void start() throws IOException {
    Path tokens = shared.resolve("tokens");
    Tokens.append(tokens, Tokens.line(READER, new Grant("reader", Set.of(AccessRole.READER), List.of())));
    Tokens.append(tokens, Tokens.line(OPERATOR, new Grant("operator", Set.of(AccessRole.OPERATOR), List.of())));
    target = shared.resolve("target");
    cluster = new LocalCluster(shared.resolve("cluster")).withShards(2);
    node = cluster.add(cluster.options(0).setHttpPort(0)
        .setBackup(new BackupOptions().setTo(target.toString()).setKeep(2))
        .setSecurity(new SecurityOptions().setTokensPath(tokens.toString())));
    cluster.awaitSettled();
    url = "http://127.0.0.1:" + await(node.ring()).nodes().get(0).httpPort();
    await(Future.all(IntStream.range(0, PARTITIONS)
        .mapToObj(i -> node.partition("p" + i).put(KEY, Buffer.buffer(("value " + i).repeat(1_000)))).toList()));
    await(node.deployActor("work", () -> new PartitionActor() { // takes the request, and lets nothing else end
      @Override
      public Future<Payload> turn(Turn turn) {
        return turn.sender() == null ? new Worker().turn(turn) : Future.failedFuture("later");
      }
    }, new ActorOptions()));
    node.task("mail", new TaskOptions(), task -> Future.failedFuture("later"));
    await(PatientCalls.of(node).request("work", Payload.of(null)));
    await(node.partition("p1").put(Buffer.buffer("lasting"), KEY, Duration.ofDays(1)));
    await(node.partition("p1").put(Buffer.buffer("brief"), KEY, Duration.ofSeconds(2)));
    Run made = ask(OPERATOR, "backup", "-o", "json");
    assertThat(made.exitCode()).as(made.err()).isZero();
    firstId = new JsonObject(made.out()).getString("id");
    first = shared.resolve("first");
    DataFiles.copy(target, first);
    laterRevision = await(node.partition("p0").put(Buffer.buffer("later"), KEY));
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static Run ask(String token, String... arguments) {
    return Run.patient().variable("BOROUGH_URL", url).variable("BOROUGH_TOKEN", token).run(arguments);
  }

  private static Run restore(Path from, Path data) {
    return Run.of("restore", "--from", from.toString(), "--data", data.toString());
  }

  private static List<Path> filesIn(Path root) throws IOException {
    try (Stream<Path> paths = Files.walk(root)) {
      return paths.filter(Files::isRegularFile).sorted().toList();
    }
  }

  @Test
  void aRestoredClusterHasTheDataAndRestsUntilItIsResumed() {
    Awaitility.await().until(() -> await(node.partition("p1").get(Buffer.buffer("brief"))) == null);
    Run restored = restore(first, folder.resolve("node-0"));
    assertThat(restored.out()).as(restored.err()).contains(firstId, "borough resume");
    assertThat(Run.of("verify", "--data", folder.resolve("node-0").toString()).out()).contains(" 0 problems");

    try (LocalCluster next = new LocalCluster(folder)) {
      Borough restarted = next.add(next.options(0).setHttpPort(0));
      assertThat(await(restarted.partition("p1").list(new ScanOptions()))).map(entry -> entry.key().toString())
          .containsExactly("k", "lasting");
      await(restarted.deployActor("work", Worker::new, new ActorOptions()));
      restarted.task("mail", new TaskOptions(), task -> Future.succeededFuture());
      next.start(2);
      RingInfo ring = await(restarted.ring());
      String own = "http://127.0.0.1:" + ring.nodes().stream().mapToInt(NodeInfo::httpPort).max().orElseThrow();
      await(next.node(1).deployActor("work", Worker::new, new ActorOptions()));
      next.node(1).task("mail", new TaskOptions(), task -> Future.succeededFuture());

      assertThat(ring.clusterId()).isNotEqualTo(await(node.ring()).clusterId());
      assertThat(ring.shards()).hasSize(3);
      IntStream.range(0, PARTITIONS).forEach(i -> assertThat(await(next.node(1).partition("p" + i).get(KEY)))
          .hasToString(("value " + i).repeat(1_000)));
      assertThat(await(restarted.partition("p0").get(Buffer.buffer("later")))).isNull();
      assertThat(await(restarted.partition("p0").put(KEY, KEY))).isGreaterThan(laterRevision + (1L << 39));
      assertFormerCursorIsCompacted(restarted);
      assertThat(Run.of("status", "--url", own).out()).contains("resting", "borough resume");
      assertThat(Run.of("status", "-o", "json", "--url", own).out()).containsPattern("\"resting\" *: *true");
      Partition work = restarted.partition("work");
      await(PatientCalls.of(restarted).request("work", Payload.of(null))); // all three are due at once
      Awaitility.await().during(Duration.ofSeconds(1)).until(() -> await(work.list(new ScanOptions())).isEmpty());

      assertThat(Run.patient().run("resume", "--url", own).exitCode()).isZero();
      Awaitility.await().atMost(Duration.ofSeconds(60)).untilAsserted(() ->
          assertThat(await(work.list(new ScanOptions()))).map(entry -> entry.key().toString())
              .containsExactly("message", "task", "timer"));
      assertThat(Run.of("status", "--url", own).out()).doesNotContain("resting");
    }
  }

  private static void assertFormerCursorIsCompacted(Borough restored) {
    ChangeOptions options = new ChangeOptions();
    try (FeedRecorder former = FeedRecorder.started(node.changes("p", options))) {
      options.setAfter(former.feed().cursor());
    }
    assertThat(new FeedRecorder(restored.changes("p", options)).failure()).isEqualTo(ErrorCode.COMPACTED);
    try (FeedRecorder again = FeedRecorder.started(restored.changes("p", options.setStartOver(true)))) {
      again.until(read -> read.kinds().contains(Change.Kind.SNAPSHOT_END));
      again.untilWrite("p0", await(restored.partition("p0").delete(KEY)));
      assertThat(FeedRecorder.replay(again.changes())).isEqualTo(FeedRecorder.scan(restored, "p"));
    }
  }

  @Test
  void laterBackupsShareFilesAndOnlyTheNewestAreKept() throws IOException {
    BackupInfo second = await(node.admin().backup());
    BackupInfo third = await(node.admin().backup());

    assertThat(await(node.admin().backups())).containsExactly(second, third);
    assertThat(filesIn(target.resolve("files").resolve(firstId))).as("what the first has uploaded, and others need")
        .isNotEmpty().hasSizeLessThan(filesIn(first.resolve("files")).size());
    assertThat(ask(READER, "backups").out()).contains(second.id(), third.id(), third.number() + " is complete")
        .doesNotContain(firstId + " ");
    assertThat(Run.of("backups", "--from", target.toUri().toString()).out()).contains(second.id(), third.id());
    assertThat(Run.of("backup", "verify", "--from", target.toString(), "--backup", second.id()).out())
        .contains(second.id(), " 0 problems");
    assertThat(new HttpApi(url).send("GET", "/metrics", null, "Authorization", "Bearer " + READER).body())
        .containsPattern("borough_backup_age_seconds [0-9]").contains("borough_backup_failed 0");
  }

  /** A ring that was recovered from an old copy has forgotten the numbers of later backups. */
  @Test
  void aBackupThatTheRingHasForgottenIsNotTakenForTheNewOne() {
    long forgotten = addForgottenBackup();
    assertThat(await(node.admin().backup()).number()).isGreaterThan(forgotten);
    forgotten = addForgottenBackup();
    assertThat(new JsonObject(ask(OPERATOR, "backup", "-o", "json").out()).getLong("number")).isGreaterThan(forgotten);
  }

  private static long addForgottenBackup() {
    try (BackupTarget backups = new BackupTarget(BackupStores.open("--from", target.toString()))) {
      Manifest last = backups.manifest(Collections.max(backups.ids()));
      backups.complete(new Manifest(last.clusterName(), last.clusterId(), last.number() + 5, last.timeMs(),
          last.featureLevel(), last.ringEpoch(), last.redundancy(), 0, last.shards()));
      return last.number() + 5;
    }
  }

  @Test
  void aFlagThatWouldHaveNoEffectIsRefusedAndATypedFlagOutranksAVariable() {
    assertThat(Run.of("backups", "--from", first.toString(), "--url", url).err()).contains("--url", "--from");
    assertThat(Run.of("backup", "-o", "json", "verify", "--from", first.toString()).err()).contains("--output");
    assertThat(ask(READER, "backups", "--from", first.toString()).out()).contains(firstId);
    assertThat(Run.with().variable("BOROUGH_FROM", folder.toString()).variable("BOROUGH_TOKEN", READER)
        .run("backups", "--url", url).out()).contains("is complete");
  }

  @Test
  void aChangedByteInAnyFileIsNamedByVerifyAndByRestoreAndNothingServes() throws IOException {
    long seed = Seeds.forTest();
    Random random = new Random(seed);
    Path copy = folder.resolve("copy");
    DataFiles.copy(first, copy);
    for (Path file : filesIn(copy)) {
      byte[] intact = Files.readAllBytes(file);
      byte[] changed = intact.clone();
      changed[random.nextInt(changed.length)] ^= (byte) (1 << random.nextInt(8));
      Files.write(file, changed);

      Run verified = Run.of("backup", "verify", "--from", copy.toString());
      Run restored = restore(copy, folder.resolve("data"));

      assertThat(verified.out()).as("seed %d", seed).contains(file.toString(), "is damaged");
      assertThat(restored.err()).as("seed %d", seed).contains(file.toString(), "is damaged");
      assertThat(List.of(verified.exitCode(), restored.exitCode())).containsExactly(1, 2);
      Files.write(file, intact);
    }
    assertThat(failureCode(Borough.create(new BoroughOptions().setDataDir(folder.resolve("data").toString())
        .setTransport(Transport.SOCKETS)).start())).isEqualTo(ErrorCode.DATA_DIR_UNUSABLE);
    assertThat(restore(copy, folder.resolve("data")).exitCode()).isZero();
  }

  /** A copy of the folder at a moment is what a kill at that moment leaves. */
  @Test
  void noNodeStartsFromARestoreThatWasKilledAndTheNextRestoreBeginsAgain() throws IOException {
    Path data = folder.resolve("data");
    List<Path> killed = new ArrayList<>();
    Runnable kill = () -> {
      killed.add(folder.resolve("killed-" + killed.size()));
      DataFiles.copy(data, killed.get(killed.size() - 1));
    };
    try (BackupTarget backups = new BackupTarget(BackupStores.open("--from", first.toString()))) {
      new Restore(backups, Chain.Route.of(backups.manifest(BackupId.parse(firstId))), bytes -> kill.run())
          .into(data, "borough");
    }
    Files.createFile(data.resolve("restoring")); // as just before the last step
    kill.run();

    for (Path each : killed) {
      assertThatThrownBy(() -> DataFolder.open(each, "borough")).hasMessageContaining("is not complete");
      assertThat(Run.of("adopt", "--data", each.toString()).err()).contains("is not complete");
      assertThat(restore(first, each).exitCode()).isZero();
      assertThat(Run.of("verify", "--data", each.toString()).out()).contains(" 0 problems");
    }
  }

  @Test
  void aBackupThatIsDeletedWhileItIsReadIsNotCalledDamaged() {
    Path copy = folder.resolve("copy");
    DataFiles.copy(first, copy);
    try (BackupTarget backups = new BackupTarget(BackupStores.open("--from", copy.toString()))) {
      Manifest read = backups.manifest(BackupId.parse(firstId));

      assertThatThrownBy(() -> new Restore(backups, Chain.Route.of(read), bytes -> LocalCluster.delete(copy))
          .into(folder.resolve("data"), "borough")).hasMessageContainingAll(firstId + " was deleted", "backup.keep");
      assertThatThrownBy(() -> new BackupVerifier(backups, folder, bytes -> { }).verify(read))
          .hasMessageContaining(firstId + " was deleted");
    }
  }

  @Test
  void aTargetOfTwoClustersNeedsTheBackupsName() throws IOException {
    DataFiles.copy(first, folder.resolve("copy"));
    Files.writeString(folder.resolve("copy/backups/00000000-9.json"), "");

    assertThat(restore(folder.resolve("copy"), folder.resolve("data")).err())
        .contains("--backup is missing", "00000000-9", firstId);
    assertThat(Run.of("backups", "--from", folder.resolve("copy").toString()))
        .satisfies(listed -> assertThat(listed.out()).contains(firstId))
        .satisfies(listed -> assertThat(listed.err()).contains("00000000-9.json is damaged"));
  }

  @Test
  void aRestoreRefusesAUsedFolderAndLeavesIt() throws IOException {
    Path own = Files.writeString(Files.createDirectory(folder.resolve("used")).resolve("notes"), "mine");

    assertThat(restore(first, own.getParent()).err()).contains("is not empty: it has notes");
    assertThat(filesIn(own.getParent())).containsExactly(own);
    assertThat(restore(first, shared.resolve("cluster/node-0")).err()).contains("is the data folder of a node");
    assertThat(restore(folder.resolve("none"), folder.resolve("data")).err()).contains("has no backup");
    assertThat(folder.resolve("data")).doesNotExist();
  }

  @Test
  void onlyAnOperatorMakesABackupAndNoRequestNamesItsTarget() {
    assertThat(ask(READER, "backup").err()).contains("FORBIDDEN");
    assertThat(ask(READER, "resume").err()).contains("FORBIDDEN");
    assertThat(new HttpApi(url).send("POST", "/backups?to=elsewhere", null, "Authorization", "Bearer " + OPERATOR)
        .status()).isEqualTo(400);
  }
}
