package io.borough.verticles.cli.offline;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.KeyRange;
import io.borough.Partition;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ScanOptions;
import io.borough.Turn;
import io.borough.View;
import io.borough.ViewRow;
import io.borough.info.ErasureInfo;
import io.borough.options.ActorOptions;
import io.borough.options.BackupOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.Futures;
import io.borough.testing.NodeTest;
import io.borough.testing.Seeds;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupStores;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.cli.Run;
import io.borough.verticles.cli.shell.ExitCodes;
import io.borough.verticles.cli.shell.TimeFlag;
import io.borough.verticles.cluster.lives.DataFiles;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.kit.PatientCalls;
import io.borough.verticles.kit.RandomMarkers;
import io.borough.verticles.offline.PartitionReplay;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node backs its log up, and the commands export a partition and restore the cluster as they were at a time. */
@NodeTest
class PointInTimeTest {
  private static final Buffer KEY = Buffer.buffer("k");

  @TempDir
  private static Path shared;

  private static LocalCluster cluster;
  private static Borough node;
  private static String url;
  private static Path target;

  @TempDir
  private Path folder;

  @BeforeAll
  static void start() {
    target = shared.resolve("target");
    cluster = new LocalCluster(shared.resolve("cluster")).withShards(2);
    node = cluster.add(options(cluster).setHttpPort(0).setBackup(
        new BackupOptions().setTo(target.toString()).setKeep(100).setEveryMs(86_400_000).setLogEveryMs(3_600_000)));
    cluster.awaitSettled();
    url = "http://127.0.0.1:" + await(node.ring()).nodes().get(0).httpPort();
    await(node.admin().backup());
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static BoroughOptions options(LocalCluster of) {
    BoroughOptions options = of.options(0);
    options.getRaft().setReclaimMs(100);
    return options;
  }

  /** Makes a moment, and returns the time up to which it has every acknowledged write. */
  private static String moment() {
    await(node.admin().backupLog());
    try (BackupTarget backups = new BackupTarget(BackupStores.open("--from", target.toString()))) {
      return TimeFlag.text(backups.log().chain(backups.ids().get(0)).toNewest().timeMs());
    }
  }

  private static Run from(Path backups, String... arguments) {
    return Run.of(Stream.concat(Stream.of(arguments), Stream.of("--from", backups.toString())).toArray(String[]::new));
  }

  private String data() {
    return folder.resolve("node-0").toString();
  }

  /** Writes at random, several writes at once, and returns what each does to a model, by its revision. */
  private static Map<Long, Consumer<Map<String, String>>> writeSome(Partition partition, Random random) {
    Map<Future<Long>, Consumer<Map<String, String>>> writes = new HashMap<>();
    for (int count = random.nextInt(6); count >= 0; count--) {
      String key = "k" + random.nextInt(12);
      String value = "v" + random.nextInt();
      switch (random.nextInt(12)) {
        case 0 -> writes.put(partition.batch().clear(KeyRange.all().gte(Buffer.buffer(key))).write(),
            model -> model.keySet().removeIf(each -> each.compareTo(key) >= 0));
        case 1, 2 -> writes.put(partition.delete(Buffer.buffer(key)), model -> model.remove(key));
        default -> writes.put(partition.put(Buffer.buffer(key), Buffer.buffer(value)), model -> model.put(key, value));
      }
    }
    return writes.keySet().stream().collect(Collectors.toMap(Futures::await, writes::get));
  }

  @Test
  void theExportAtTheTimeOfEachWriteEqualsAModel() throws IOException {
    long seed = Seeds.forTest();
    Random random = new Random(seed);
    BackupId first = BackupId.parse(await(node.admin().backup()).id());
    Map<Long, Consumer<Map<String, String>>> effects = new TreeMap<>();
    List<Future<?>> cuts = new ArrayList<>();
    for (int round = 1; round <= 24; round++) {
      effects.putAll(writeSome(node.partition("model"), random));
      if (round % 5 == 0) {
        await(Future.all(cuts));
        cuts.add(round % 10 == 0 ? node.admin().backup() : node.admin().backupLog()); // beside the next writes
      }
    }
    await(Future.all(cuts));
    moment();
    Map<String, String> model = new HashMap<>();
    Map<Long, Map<String, String>> states = new TreeMap<>(); // after the last write of each millisecond
    try (BackupTarget backups = new BackupTarget(BackupStores.open("--from", target.toString()));
        PartitionReplay replay = PartitionReplay.of(backups, backups.manifest(first), "model", folder, bytes -> { })) {
      replay.advance(PartitionReplay.END, write -> {
        effects.remove(write.revision()).accept(model);
        states.put(write.timeMs(), Map.copyOf(model));
      });
    }

    assertThat(effects).as("the writes that the log lacks, seed %d", seed).isEmpty();
    states.forEach((timeMs, state) -> {
      Run export = from(target, "export", "model", "--at", TimeFlag.text(timeMs));
      assertThat(export.err())
          .contains(state.isEmpty() ? "has nothing to export" : "the state at " + TimeFlag.text(timeMs));
      assertThat(export.out().lines().map(JsonObject::new).filter(line -> line.containsKey("key"))
          .collect(Collectors.toMap(line -> line.getString("key"), line -> line.getString("value"))))
          .as("seed %d", seed).isEqualTo(state);
    });
    assertThat(from(target, "export", "model").out())
        .isEqualTo(Run.patient().variable("BOROUGH_FROM", data()).run("export", "model", "--url", url).out());
  }

  @Test
  void aRestoreGivesTheNamedBackupTheMomentOfATimeOrElseTheLastMoment() {
    List<String> names = IntStream.range(0, 8).mapToObj(i -> "chosen/" + i).toList();
    Consumer<String> write = value -> names.forEach(name -> await(node.partition(name).put(KEY, Buffer.buffer(value))));
    write.accept("backup");
    String backup = await(node.admin().backup()).id();
    write.accept("time");
    String time = moment();
    write.accept("last");
    String last = moment();

    Map.of("backup", List.of("--backup=" + backup, backup), "time", List.of("--at=" + time, time),
        "last", List.of("--output=json", last)).forEach((value, flagAndOutput) -> {
          Run run = from(target, "restore", flagAndOutput.get(0), "--data=" + folder.resolve(value + "/node-0"));
          assertThat(run.out()).as(run.err()).contains(flagAndOutput.get(1));
          try (LocalCluster next = new LocalCluster(folder.resolve(value))) {
            Borough restored = next.add(next.options(0));
            names.forEach(name -> assertThat(await(restored.partition(name).get(KEY))).hasToString(value));
          }
        });
  }

  private static View declareView(Borough on) {
    return on.view("all", 1, "customer/*", (partition, entry) -> List.of(new ViewRow(entry.key(), entry.value())));
  }

  @Test
  void anErasedPartitionComesBackNeitherInAnExportNorInTheFilesOfARestoredCluster() {
    RandomMarkers markers = new RandomMarkers();
    await(node.deployActor("customer/*", () -> new PartitionActor() {
      @Override
      public Future<Payload> turn(Turn turn) {
        turn.put(Buffer.buffer(markers.of("key")), Buffer.buffer(markers.of("value")));
        turn.setTimer(markers.of("timer"), Duration.ofDays(1), Payload.of(null));
        turn.sendAfter(Duration.ofDays(1), "customer/1", Payload.of(markers.of("message")));
        return Future.succeededFuture(Payload.of(markers.of("reply")));
      }
    }, new ActorOptions()));
    await(node.request("customer/1", Payload.of(null),
        new RequestOptions().setRequestId("first").setTimeoutMs(PatientCalls.TIMEOUT_MS)));
    await(node.partition("customer/2").put(KEY, Buffer.buffer(markers.of("kept"))));
    await(declareView(node).awaitCurrent(Duration.ofMinutes(1)));
    String backup = await(node.admin().backup()).id();
    await(node.admin().erase("customer/1"));
    moment();

    assertThat(markers.in(target.resolve("files"))).containsOnlyKeys(markers.names());
    assertRefused(from(target, "export", "customer/1", "--backup", backup), "was erased at");
    assertThat(from(target, "restore", "--data=" + folder.resolve("last")).exitCode()).isZero();
    assertThat(markers.in(folder)).containsOnlyKeys("kept");
    assertThat(from(target, "restore", "--data", data(), "--backup", backup).out())
        .contains("were erased: 1", "erased partitions dropped: 1");
    assertThat(markers.in(folder)).containsOnlyKeys("kept");
    assertThat(Run.of("verify", "--data", data()).out()).contains(" 0 problems");
    try (LocalCluster next = new LocalCluster(folder)) {
      Borough restored = next.add(options(next));
      assertThat(await(restored.partition("customer/1").list(new ScanOptions()))).isEmpty();
      Awaitility.await().atMost(Duration.ofMinutes(1)).untilAsserted(() ->
          assertThat(await(restored.admin().erasures("customer/1"))).singleElement().matches(ErasureInfo::isComplete));
      assertThat(markers.in(folder)).containsOnlyKeys("kept");
    }
  }

  @Test
  void aDamagedLogOrATimeOutsideItIsNamedAndChangesNothing() throws IOException {
    await(node.partition("damaged").put(KEY, KEY));
    moment();
    Path copy = folder.resolve("copy");
    DataFiles.copy(target, copy);
    Path file = Files.writeString(folder.resolve("export"), "mine");
    for (String time : List.of("1d", "2999-01-01T00:00Z")) {
      assertRefused(from(copy, "export", "damaged", file.toString(), "--at", time), "The log reaches from");
      assertRefused(from(copy, "restore", "--data", data(), "--at", time), "The log reaches from");
    }
    Path log = fileWith("damaged", copy);
    Files.write(log, Arrays.copyOf(Files.readAllBytes(log), (int) Files.size(log) - 1));

    assertRefused(from(copy, "export", "damaged", file.toString(), "--scratch=" + folder), log.toString());
    assertThat(DurableFiles.list(folder)).containsExactlyInAnyOrder(copy, file);
    assertThat(file).hasContent("mine");
    assertRefused(from(copy, "restore", "--data", data()), log.toString());
    assertThat(Path.of(data(), "shards")).doesNotExist();
  }

  private static Path fileWith(String partition, Path backups) throws IOException {
    try (Stream<Path> paths = Files.walk(backups)) {
      for (Path file : paths.filter(Files::isRegularFile).toList()) {
        if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(partition)) {
          return file;
        }
      }
    }
    throw new AssertionError("no file has " + partition);
  }

  @Test
  void flagsThatDoNotFitAreRefused() {
    assertRefused(Run.of("export", "p", "--url", url, "--at", "1m"), "--at: has no use without --from");
    assertRefused(from(target, "export", "p", "--url", url), "--url: has no use with --from");
    assertRefused(from(target, "export", "p", "--at", "2027-01-05T09:41"), "has no zone");
    assertRefused(from(target, "export", "p", "--scratch", data()), "--scratch: " + data());
    assertRefused(from(target, "export", ""), "name");
  }

  private static void assertRefused(Run run, String reason) {
    assertThat(run.err()).contains(reason);
    assertThat(run.out()).isEmpty();
    assertThat(run.exitCode()).isEqualTo(ExitCodes.FAILED);
  }
}
