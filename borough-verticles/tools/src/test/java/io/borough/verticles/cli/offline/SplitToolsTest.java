package io.borough.verticles.cli.offline;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingSplit;
import io.borough.options.BackupOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.Consistency;
import io.borough.options.ReadOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.cli.Run;
import io.borough.verticles.cli.shell.ExitCodes;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.ring.StoppedFolder;
import io.borough.verticles.statemachine.SeedFolder;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands that need no cluster, on the target and the folders of three nodes whose only shard was split. */
@NodeTest
class SplitToolsTest {
  private static final Buffer KEY = Buffer.buffer("k");
  private static final List<String> NAMES = IntStream.range(0, 8).mapToObj(number -> "p" + number).toList();

  @TempDir
  private static Path shared;
  private static Instant before;
  private static Ring grown;

  @TempDir
  private Path folder;

  @BeforeAll
  static void splitBetweenTwoWrites() throws IOException {
    try (LocalCluster cluster = new LocalCluster(shared.resolve("cluster")).withShards(1)) {
      IntStream.range(0, 3).forEach(index -> cluster.add(options(cluster, index)));
      cluster.awaitSettled();
      Borough node = cluster.node(0);
      await(node.admin().backupLog());
      write(node, "before");
      before = await(node.admin().backupLog());
      await(cluster.nodes().remove(0).stop());
      copy(shared.resolve("cluster/node-0"), shared.resolve("whole"));
      Borough again = cluster.add(options(cluster, 0));
      cluster.awaitSettled();

      Awaitility.await().atMost(Duration.ofSeconds(90)).ignoreExceptions().until(() ->
          await(again.ring()).shards().size() == 3 || await(again.admin().split(1)) == 2); // elections abandon it
      write(again, "after");
      await(again.admin().backupLog());
      assertThat(await(again.admin().backupStatus()).log().failure()).isNull();
      await(cluster.nodes().remove(2).stop());
      copy(shared.resolve("cluster/node-0"), shared.resolve("halves"));
    }
    try (StoppedFolder data = StoppedFolder.open(shared.resolve("halves"))) {
      grown = data.ring(problem -> { });
    }
  }

  private static BoroughOptions options(LocalCluster cluster, int index) {
    return cluster.options(index)
        .setBackup(new BackupOptions().setTo(shared.resolve("target").toString()).setLogEveryMs(3_600_000));
  }

  /** Writes, and waits until the node's own replicas have the value. */
  private static void write(Borough node, String value) {
    ReadOptions local = new ReadOptions().setConsistency(Consistency.LOCAL);
    for (String name : NAMES) {
      await(node.partition(name).put(KEY, Buffer.buffer(value)));
      Awaitility.await().atMost(Duration.ofSeconds(60)).pollDelay(Duration.ZERO).ignoreExceptions()
          .until(() -> Buffer.buffer(value).equals(await(node.partition(name).get(KEY, local))));
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path each : files.toList()) {
        Files.copy(each, to.resolve(from.relativize(each)));
      }
    }
  }

  private static Run from(String... arguments) {
    return Run.of(Stream.concat(Stream.of(arguments), Stream.of("--from", shared.resolve("target").toString()))
        .toArray(String[]::new));
  }

  private Path data() {
    return folder.resolve("node-0");
  }

  private void assertServes(Run made, int shards, String value) {
    assertThat(made.exitCode()).as(made.err()).isZero();
    assertThat(Run.of("verify", "--data", data().toString()).out()).endsWith(" 0 problems\n");
    try (LocalCluster cluster = new LocalCluster(folder)) {
      Borough node = cluster.add(cluster.options(0).setStartTimeoutMs(60_000));
      assertThat(await(node.ring()).shards()).hasSize(1 + shards);
      NAMES.forEach(name -> assertThat(await(node.partition(name).get(KEY))).as(name).hasToString(value));
    }
  }

  @Test
  void aMomentFromBeforeTheSplitRestoresOneShard() {
    assertServes(from("restore", "--at=" + before, "--data=" + data()), 1, "before");
  }

  @Test
  void theNewestMomentRestoresBothHalves() {
    assertThat(from("backup", "verify").exitCode()).isZero();
    assertServes(from("restore", "--data=" + data()), 2, "after");
  }

  @Test
  void aPartitionThatHasMovedIsExportedOnBothSidesAndItsHistoryCrossesTheSplit() {
    String moved = NAMES.stream().filter(name -> grown.shardOf(name).shard().number() == 2).findFirst().orElseThrow();

    assertThat(from("export", moved, "--at=" + before).out()).contains("\"before\"");
    assertThat(from("export", moved).out()).contains("\"after\"");
    assertThat(from("history", moved, "--since=" + before)).returns(ExitCodes.DONE, Run::exitCode)
        .extracting(Run::out).asString().contains("after").doesNotContain("before");
    assertThat(shared.resolve("target/backups").toFile().list()).as("the full backups").hasSize(1);
  }

  /** Copies a folder, and gives it a ring that is made of the last one. */
  private void take(String source, UnaryOperator<Ring> ring) throws IOException {
    copy(shared.resolve(source), data());
    try (StoppedFolder data = StoppedFolder.openToChange(data())) {
      data.save(ring.apply(grown));
    }
  }

  private static Ring withoutChild(Ring ring, RingSplit split) {
    return ring.withShards(ring.shards().stream().filter(row -> row.shard().number() != 2).toList()).withSplit(split);
  }

  private Run recover() {
    return Run.of("recover", "--data", data().toString(), "--yes");
  }

  @Test
  void bothHalvesAreRecoveredOfACopyFromBeforeTheSplit() throws IOException {
    take("whole", UnaryOperator.identity());

    assertServes(recover(), 2, "before");
  }

  @Test
  void aChildIsRecoveredOfItsSeedAlthoughTheSplitIsOpenInTheRing() throws IOException {
    RingSplit split = grown.split();
    take("halves", ring -> withoutChild(ring,
        new RingSplit(split.number(), split.parent(), split.point(), split.child(), split.groupId(),
            RingSplit.State.OPEN, "")));
    Path shards = data().resolve("shards");
    Files.move(shards.resolve(split.groupId().toString()),
        new SeedFolder(shards, split.number(), split.groupId()).path());
    DurableFiles.delete(shards.resolve(".held-" + split.groupId()));
    assertThat(Run.of("verify", "--data", data().toString()).out()).endsWith(" 0 problems\n");

    assertServes(recover(), 2, "after");
  }

  @Test
  void aRecoveryByARingThatLacksTheChildIsRefused() throws IOException {
    take("halves", ring -> withoutChild(ring, RingSplit.NONE));

    assertThat(recover()).returns(ExitCodes.FAILED, Run::exitCode).extracting(Run::err).asString()
        .contains("lacks the new shard");
  }
}
