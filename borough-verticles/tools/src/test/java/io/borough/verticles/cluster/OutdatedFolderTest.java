package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.impl.topology.Life;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.ShardId;
import io.borough.options.BoroughOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.offline.Recovery;
import io.borough.verticles.offline.RecoveryPlan;
import io.borough.verticles.ring.RingFiles;
import io.borough.verticles.ring.StoppedFolder;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node starts from a snapshot of its disk, which inode numbers do not tell from the original. */
@NodeTest
class OutdatedFolderTest {
  private static final Buffer KEY = Buffer.buffer("k");

  @TempDir
  private Path folder;

  private static Path snapshot(Path data, Path copy) throws IOException {
    ClonedNodeTest.copy(data, copy);
    try (StoppedFolder stopped = StoppedFolder.openToChange(copy)) {
      stopped.adopt(false);
    }
    return copy;
  }

  private static void awaitLife(Path data, String nodeId, long number) {
    Awaitility.await().ignoreExceptions()
        .until(() -> RingFiles.read(data).node(new NodeId(nodeId)).life().number() == number);
  }

  @Test
  void aSnapshotOfAnEarlierLifeIsRefusedOrStoppedAndTheNewestFolderServes() throws Exception {
    try (LocalCluster cluster = new LocalCluster(folder.resolve("nodes")).withShards(2)) {
      cluster.start(2);
      BoroughOptions witness = cluster.options(0);
      BoroughOptions original = cluster.options(1);
      Path data = Path.of(original.getDataDir());
      String nodeId = cluster.node(1).nodeId();
      awaitLife(data, nodeId, 1);
      int port = RingFiles.read(data).node(new NodeId(nodeId)).port();
      await(cluster.node(1).stop());
      BoroughOptions early = new BoroughOptions(original).setDataDir(snapshot(data, folder.resolve("a")).toString());
      BoroughOptions late = new BoroughOptions(original).setDataDir(snapshot(data, folder.resolve("b")).toString());
      await(cluster.node(1).start());
      await(cluster.node(0).partition("p").put(KEY, Buffer.buffer("acknowledged")));
      awaitLife(Path.of(witness.getDataDir()), nodeId, 2);
      await(cluster.node(1).stop());

      ClonedNodeTest.isRefused(early, ErrorCode.DATA_DIR_OUTDATED);

      await(cluster.node(0).stop());
      CompletableFuture<Throwable> reported = new CompletableFuture<>();
      Borough alone = Borough.create(late).exceptionHandler(failure -> {
        reported.complete(failure);
        throw new AssertionError("a handler that throws must not keep the node running");
      });
      try {
        await(alone.start());
        cluster.nodes().set(0, Borough.create(witness.setBase(List.of("127.0.0.1:" + port))));
        await(cluster.node(0).start());
        assertThat(Failures.of(reported.get(1, TimeUnit.MINUTES)).code()).isEqualTo(ErrorCode.DATA_DIR_OUTDATED);
        Awaitility.await("the folder is closed").ignoreExceptions()
            .untilAsserted(() -> StoppedFolder.open(Path.of(late.getDataDir())).close());
      } finally {
        await(alone.stop());
      }

      await(cluster.node(1).start());
      cluster.awaitSettled();
      assertThat(await(cluster.node(1).partition("p").get(KEY))).hasToString("acknowledged");

      await(Future.join(cluster.node(0).stop(), cluster.node(1).stop()));
      try (StoppedFolder newest = StoppedFolder.openToChange(Path.of(witness.getDataDir()));
          StoppedFolder backup = StoppedFolder.openToChange(Path.of(early.getDataDir()))) {
        assertThatThrownBy(() -> Recovery.plan(List.of(newest, backup), List.of(ShardId.of(1))))
            .as("absent folders may have newer copies of the other shards").hasMessageContaining("add --shard 2");
        RecoveryPlan plan = Recovery.plan(List.of(newest, backup), List.of());
        assertThat(plan.chosen()).as("every shard in which the backup would vote").hasSameSizeAs(plan.ring().shards());
        Recovery.run(plan, List.of(newest, backup), null);
      }
      assertThat(RingFiles.read(Path.of(witness.getDataDir())).node(new NodeId(nodeId)).life()).isEqualTo(Life.NONE);
    }
  }
}
