package io.borough.verticles.cli.offline;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.options.BoroughOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.cli.Run;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster was restored and has gone on with the same target, which so has the backups and logs of two clusters. */
@NodeTest
class SecondRestoreTest {
  private static final Buffer KEY = Buffer.buffer("k");

  @TempDir
  private static Path shared;

  private static String first; // the backups of the two clusters
  private static String second;

  @TempDir
  private Path folder;

  @BeforeAll
  static void restoreAndGoOn() {
    first = backUpAndWrite("first");
    assertThat(run("restore", "--data=" + shared.resolve("second/node-0")).err()).doesNotContain("left out");
    second = backUpAndWrite("second");
  }

  /** Returns the id of a backup, after which only the log has a write of the cluster's name. */
  private static String backUpAndWrite(String name) {
    try (LocalCluster cluster = new LocalCluster(shared.resolve(name)).withShards(1)) {
      BoroughOptions options = cluster.options(0);
      options.getBackup().setTo(shared.resolve("target").toString()).setLogEveryMs(3_600_000);
      Borough node = cluster.add(options);
      await(node.admin().backup());
      String backup = await(node.admin().backup()).id();
      await(node.partition("p").put(KEY, Buffer.buffer(name)));
      await(node.admin().backupLog());
      return backup;
    }
  }

  private static Run run(String... arguments) {
    return Run.of(Stream.concat(Stream.of(arguments), Stream.of("--from=" + shared.resolve("target")))
        .toArray(String[]::new));
  }

  private static String clusterOf(String backup) {
    return backup.substring(0, 8);
  }

  private String data() {
    return "--data=" + folder.resolve("node-0");
  }

  @Test
  void theRefusalOffersEachClustersNewestState() {
    assertThat(run("restore", data()).err())
        .contains("--of-cluster " + clusterOf(first), "--of-cluster " + clusterOf(second));

    Run restored = run("restore", data(), "--of-cluster", clusterOf(second), "--copies", "1");

    assertThat(restored.exitCode()).as(restored.err()).isZero();
    assertThat(restored.err()).doesNotContain("warning");
    try (LocalCluster cluster = new LocalCluster(folder)) {
      Borough node = cluster.add(cluster.options(0));
      assertThat(await(node.partition("p").get(KEY))).hasToString("second");
      assertThat(await(node.ring()).redundancy()).isZero();
    }
  }

  @Test
  void everyCommandThatReadsATargetTakesTheCluster() {
    assertThat(run("export", "p", "--of-cluster", clusterOf(first)).out()).contains("\"value\":\"first\"");
    assertThat(run("history", "p", "--of-cluster", clusterOf(second)).out()).endsWith("put k = second\n");
    Run verified = run("backup", "verify", "--of-cluster", clusterOf(second));
    assertThat(verified.out()).contains("backup " + second, " 0 problems");
    assertThat(verified.err()).doesNotContain("warning");
    assertThat(run("export", "p", "--of-cluster", "00000000").err()).contains("no backup of cluster 00000000");
    assertThat(run("export", "p", "--of-cluster", clusterOf(first), "--backup", second).err()).contains("only one of");
  }

  @Test
  void aLogThatIsLeftOutIsNamed() {
    for (Run run : new Run[] {run("restore", data(), "--backup", second), run("export", "p", "--backup", second)}) {
      assertThat(run.exitCode()).isZero();
      assertThat(run.err()).contains("warning: the log goes on", "left out", "--of-cluster " + clusterOf(second));
    }
    assertThat(run("backup", "verify", "--backup", second).err()).contains("warning: the log before backup " + second);
  }
}
