package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Partition;
import io.borough.error.BoroughException;
import io.borough.impl.topology.PartitionHash;
import io.borough.testing.NodeTest;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.raft.log.SegmentFile;
import io.borough.verticles.statemachine.SeedFolder;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.function.CheckedConsumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A write of a split fails on the only node, which has no other replica to be rebuilt from. A folder in the place of a
 * file makes the write fail, and the test then leaves the empty file that a full disk leaves.
 */
@NodeTest
class SplitOnFullDiskTest {
  private static final String ELECTED = "LeaderState.placeholder";
  private static final String STANDS = "RaftServerImpl.startLeaderElection";
  private static final Buffer KEY = Buffer.buffer("k");
  private static final String MOVING = IntStream.iterate(0, i -> i + 1).mapToObj(i -> "p" + i)
      .filter(name -> PartitionHash.of(name) < 0).findFirst().orElseThrow();

  private LocalCluster cluster;
  private Borough node;
  private Path shards;
  private volatile Path child; // its folder, once the split has made a seed

  @BeforeEach
  void start(@TempDir Path folder) {
    cluster = new LocalCluster(folder).withShards(1).withRequestTimeoutMs(5_000).start(1);
    node = cluster.node(0);
    shards = folder.resolve("node-0").resolve("shards");
    patiently(() -> await(node.partition(MOVING).put(KEY, KEY)));
  }

  @AfterEach
  void stop() {
    CodeInjectionForTesting.remove(ELECTED);
    CodeInjectionForTesting.remove(STANDS);
    cluster.close();
  }

  /** Changes the next seed when its parent is elected again, which is before the seed is prepared. */
  private void changeSeed(CheckedConsumer<Path, IOException> change) {
    CodeInjectionForTesting.put(ELECTED, (local, remote, args) -> {
      try {
        for (SeedFolder seed : SeedFolder.list(shards)) {
          if (child == null) {
            change.accept(seed.path());
            child = shards.resolve(seed.group().toString());
          }
        }
        return false;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    });
  }

  private void obstruct(String file) {
    changeSeed(seed -> Files.createDirectories(seed.resolve(file).resolve("obstacle")));
  }

  private static void patiently(Runnable call) {
    Awaitility.await().pollInSameThread().atMost(Duration.ofMinutes(1))
        .ignoreExceptionsInstanceOf(BoroughException.class).untilAsserted(call::run);
  }

  private void assertServes() {
    Partition moving = node.partition(MOVING);
    patiently(() -> assertThat(await(moving.get(KEY))).isEqualTo(KEY));
    patiently(() -> await(moving.put(KEY, KEY)));
  }

  @Test
  void aParentThatCannotStoreItsVoteStandsAgainOnceItCan() throws IOException {
    List<Path> obstacles = DurableFiles.list(shards).stream().map(group -> group.resolve("current"))
        .filter(Files::isDirectory).map(log -> log.resolve("raft-meta.tmp")).toList();
    for (Path obstacle : obstacles) {
      Files.createDirectories(obstacle.resolve("obstacle"));
    }
    node.admin().split(1);
    Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> !SeedFolder.list(shards).isEmpty());
    assertThat(failure(node.partition(MOVING).put(KEY, KEY))).isInstanceOf(BoroughException.class);
    for (Path obstacle : obstacles) {
      DurableFiles.delete(obstacle);
    }
    assertServes();
  }

  @Test
  void aChildThatCannotStoreItsVoteAfterItsTimeoutStandsAgainOnceItCan() throws IOException {
    changeSeed(seed -> { });
    CodeInjectionForTesting.put(STANDS, (local, remote, args) -> {
      if (child == null || Files.notExists(child)) {
        return false;
      }
      child.resolve("current/raft-meta.tmp/obstacle").toFile().mkdirs();
      throw new IllegalStateException("the child is left to its election timer");
    });
    assertThat(await(node.admin().split(1))).isEqualTo(2);
    assertThat(failure(node.partition(MOVING).put(KEY, KEY))).isInstanceOf(BoroughException.class);
    CodeInjectionForTesting.remove(STANDS);
    assertThat(child.resolve("current/raft-meta.tmp")).isDirectory();
    DurableFiles.delete(child.resolve("current/raft-meta.tmp"));
    assertServes();
  }

  @ParameterizedTest
  @ValueSource(strings = {"current/raft-meta.tmp", "first-voters.tmp"})
  void aSeedThatCannotBePreparedAbandonsTheSplit(String file) {
    obstruct(file);
    assertThat(failure(node.admin().split(1))).hasMessageContaining("abandoned");
    assertServes();
    Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> SeedFolder.list(shards).isEmpty());
    assertThat(await(node.admin().split(1))).isEqualTo(2);
    assertServes();
  }

  @ParameterizedTest
  @CsvSource({
      "db/active.tmp, , false",
      "current/raft-meta.copy.tmp, , false",
      "current/raft-meta.conf.tmp, current/raft-meta.conf, false",
      "current/raft-meta.conf.tmp, current/raft-meta.conf, true"})
  void aChildThatCannotWriteAFileServesOnceItCan(String file, String left, boolean restarts) throws IOException {
    obstruct(file);
    assertThat(await(node.admin().split(1))).isEqualTo(2);
    assertThat(failure(node.partition(MOVING).put(KEY, KEY))).isInstanceOf(BoroughException.class);
    Awaitility.await().atMost(Duration.ofMinutes(1))
        .until(() -> Files.exists(child) && (left == null || SegmentFile.firstIndex(child.resolve("current")) > 0));
    if (restarts) {
      await(node.stop());
    }
    if (left != null) { // first, so that the file replaces none that a reopened replica has written
      Files.write(child.resolve(left), new byte[0]);
    }
    DurableFiles.delete(child.resolve(file));
    if (restarts) {
      await(node.start());
    }
    assertServes();
  }

  /** Ratis creates the file, fills it with zeros, and only then writes its header. */
  @ParameterizedTest
  @ValueSource(ints = {0, 8_192})
  void aChildServesWithWhatAFullDiskHasLeftOfItsFirstLogFile(int zeros) {
    changeSeed(seed -> {
      String snapshot = DurableFiles.list(seed.resolve("sm")).get(0).getFileName().toString();
      long first = Long.parseLong(snapshot.substring(snapshot.indexOf('_') + 1)) + 1;
      Files.write(Files.createDirectories(seed.resolve("current")).resolve("log_inprogress_" + first), new byte[zeros]);
    });
    assertThat(await(node.admin().split(1))).isEqualTo(2);
    assertServes();
    assertThat(child).exists();
  }
}
