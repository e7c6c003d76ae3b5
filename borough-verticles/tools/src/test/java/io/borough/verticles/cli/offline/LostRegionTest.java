package io.borough.verticles.cli.offline;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.options.BoroughOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.backup.store.BackupStores;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Chain;
import io.borough.verticles.backup.store.Manifest;
import io.borough.verticles.backup.store.Moment;
import io.borough.verticles.cli.Run;
import io.borough.verticles.cli.shell.ExitCodes;
import io.borough.verticles.cli.shell.TimeFlag;
import io.borough.verticles.cluster.lives.DataFiles;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs "Losing a region" of docs/operating/recovery.md on copies of a target that lack files. In each of six rounds the
 * cluster writes the round's number to both shards. Rounds 0 and 2 end with a backup, and the others with a log backup.
 * Then the cluster erases a customer, of which the copies know nothing.
 */
@NodeTest
class LostRegionTest {
  private static final Buffer KEY = Buffer.buffer("k");
  private static final List<String> NAMES = IntStream.range(0, 8).mapToObj(i -> "p/" + i).toList();
  private static final List<Moment> ROUNDS = new ArrayList<>();

  @TempDir
  private static Path lost;

  @TempDir
  private Path folder;

  private Path copy;

  @BeforeAll
  static void runTheOldRegion() {
    String to = lost.resolve("target").toString();
    try (LocalCluster cluster = new LocalCluster(lost.resolve("nodes")).withShards(2);
        BackupTarget target = new BackupTarget(BackupStores.open("--from", to))) {
      BoroughOptions options = cluster.options(0);
      options.getRaft().setReclaimMs(100);
      options.getBackup().setTo(to).setLogEveryMs(3_600_000);
      Borough node = cluster.add(options);
      await(node.admin().backup());
      await(node.partition("customer").put(KEY, KEY));
      for (int round = 0; round < 6; round++) {
        Buffer number = Buffer.buffer(String.valueOf(round));
        NAMES.forEach(name -> await(node.partition(name).put(KEY, number)));
        await(round == 0 || round == 2 ? node.admin().backup().mapEmpty() : node.admin().backupLog().mapEmpty());
        Chain chain = target.log().chain(target.ids().get(0));
        Chain.Route oldest = Chain.Route.of(target.manifest(target.ids().get(0)));
        ROUNDS.add(target.log().moment(chain.lastAfter(oldest).orElseThrow()));
      }
      DataFiles.copy(lost.resolve("target"), lost.resolve("before-erasure"));
      await(node.admin().erase("customer"));
    }
  }

  @BeforeEach
  void replicate() {
    copy = folder.resolve("copy");
    DataFiles.copy(lost.resolve("before-erasure"), copy);
  }

  private static String idOf(int round) {
    return ROUNDS.get(round).id().toString();
  }

  private static String timeOf(int round) {
    return TimeFlag.text(ROUNDS.get(round).timeMs());
  }

  private Manifest backupOf(int round) {
    try (BackupTarget target = new BackupTarget(BackupStores.open("--from", copy.toString()))) {
      return target.manifest(ROUNDS.get(round).id().attempt());
    }
  }

  /** Deletes a file that the backup of round 0 or 2 has uploaded and the other does not share, and returns its name. */
  private String loseFileOfBackup(int round) throws IOException {
    List<Path> ofOther = backupOf(2 - round).files().stream().map(file -> copy.resolve(file.object())).toList();
    return lose(DurableFiles.list(copy.resolve("files/" + idOf(round))).stream()
        .filter(file -> !ofOther.contains(file)).findFirst().orElseThrow());
  }

  private String loseLogOfOneShard(int round) throws IOException {
    assertThat(ROUNDS.get(round).files()).hasSize(2);
    return lose(copy.resolve(ROUNDS.get(round).files().get(1).object()));
  }

  private static String lose(Path file) throws IOException {
    Files.delete(file);
    return file.toString();
  }

  private Run restore(String... flags) {
    return Run.of(Stream.concat(Stream.of("restore", "--from=" + copy, "--data=" + folder.resolve("node-0")),
        Stream.of(flags)).toArray(String[]::new));
  }

  /** A plain restore is refused, both commands name the time, and the flag restores it. Returns the warnings. */
  private String assertOnlyTheFlagRestores(int round) {
    Run refused = restore();
    Run verified = Run.of("backup", "verify", "--from=" + copy);
    Run restored = restore("--skip-incomplete");

    assertThat(List.of(refused.exitCode(), verified.exitCode(), restored.exitCode())).as(restored.err())
        .containsExactly(ExitCodes.FAILED, ExitCodes.DAMAGED, ExitCodes.DONE);
    String time = restored.out().replaceAll("(?s).*acknowledged by ([^,\n]+).*", "$1");
    assertThat(List.of(refused.err(), verified.err()))
        .allSatisfy(text -> assertThat(text).contains("is that of " + time, "--skip-incomplete"));
    assertThat(verified.out()).containsSubsequence("REACHES FROM", "these problems may keep a restore from those");
    assertThat(restored.err()).doesNotContain("anew");
    inNewRegion(node -> assertHasRound(node, round));
    return restored.err();
  }

  private void inNewRegion(Consumer<Borough> check) {
    try (LocalCluster cluster = new LocalCluster(folder)) {
      BoroughOptions options = cluster.options(0);
      options.getRaft().setReclaimMs(100);
      check.accept(cluster.add(options));
    }
  }

  private static void assertHasRound(Borough node, int round) {
    assertThat(NAMES).map(name -> await(node.partition(name).get(KEY)).toString()).containsOnly(String.valueOf(round));
  }

  @Test
  void theBackupBeforeAnIncompleteOneLeadsThroughTheWholeLog() throws IOException {
    assertThat(Run.of("backups", "--from=" + copy).err()).isEmpty();
    String file = loseFileOfBackup(2);

    assertThat(Run.of("backups", "--from=" + copy).err()).contains("backup " + idOf(2) + " is incomplete", file);
    assertThat(assertOnlyTheFlagRestores(5)).contains("backup " + idOf(2) + " is incomplete", file)
        .doesNotContain("left out");
  }

  @Test
  void allShardsStopWhereTheLogOfOneEnds() throws IOException {
    String file = loseLogOfOneShard(5);

    assertThat(assertOnlyTheFlagRestores(4))
        .contains(file, "goes on until " + timeOf(5), "the writes after " + timeOf(4) + " are left out");
  }

  @Test
  void aManifestThatIsMissingInTheMiddleEndsTheLog() throws IOException {
    lose(copy.resolve(ROUNDS.get(4).id().manifest()));

    assertThat(assertOnlyTheFlagRestores(3)).contains(ROUNDS.get(4).number() + "-*.json is missing", timeOf(5));
  }

  /** The files of round 1 have gone as by a cleanup whose other deletions have not arrived. */
  @Test
  void aBackupNeedsNoEarlierFileAndAHalfCopiedManifestEndsItsLog() throws IOException {
    loseFileOfBackup(0);
    loseLogOfOneShard(1);
    loseLogOfOneShard(2);
    Path manifest = Files.writeString(copy.resolve(ROUNDS.get(3).id().manifest()), "{");

    assertThat(assertOnlyTheFlagRestores(2)).contains(manifest + " is damaged").doesNotContain(idOf(0) + " is");
  }

  @Test
  void anErasureWhoseRecordHasArrivedHoldsBeyondTheRestoredTime() throws IOException {
    DataFiles.copy(lost.resolve("target/erasures"), copy.resolve("erasures"));
    loseFileOfBackup(2);
    loseLogOfOneShard(2);

    assertThat(restore("--skip-incomplete").out()).contains("acknowledged by " + timeOf(1), "were erased: 1");
    inNewRegion(node -> {
      assertHasRound(node, 1);
      assertThat(await(node.partition("customer").get(KEY))).isNull();
    });
  }

  @Test
  void anErasureWhoseRecordHasNotArrivedMustBeRepeated() {
    Run restored = restore("--skip-incomplete");

    assertThat(restored.out()).contains("acknowledged by " + timeOf(5)).doesNotContain("erased");
    assertThat(restored.err().lines().filter(line -> line.contains("warning"))).singleElement().asString()
        .contains("repeat the erasures that were not complete at " + TimeFlag.text(backupOf(2).timeMs()));
    inNewRegion(node -> {
      assertThat(await(node.partition("customer").get(KEY))).isEqualTo(KEY);
      await(node.admin().erase("customer"));
      assertThat(await(node.partition("customer").get(KEY))).isNull();
    });
  }

  @Test
  void aCopyWithoutACompleteBackupAndASecondChoiceAreRefused() throws IOException {
    assertThat(restore("--skip-incomplete", "--at=1m").err()).contains("has no use with --at");
    assertThat(restore("--skip-incomplete", "--backup=" + idOf(0)).err()).contains("has no use with");
    DurableFiles.delete(copy.resolve("files"));

    Run refused = restore("--skip-incomplete");

    assertThat(refused.exitCode()).isEqualTo(ExitCodes.FAILED);
    assertThat(refused.err()).contains("no backup of cluster", "backup " + idOf(2) + " is incomplete");
    assertThat(folder.resolve("node-0")).doesNotExist();
  }
}
