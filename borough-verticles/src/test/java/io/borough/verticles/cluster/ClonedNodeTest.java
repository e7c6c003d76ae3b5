package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.options.BoroughOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.ring.RingFiles;
import io.borough.verticles.ring.StoppedFolder;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two nodes of one id: the second one runs from a copy of the first one's data folder. */
@NodeTest
class ClonedNodeTest {
  private static final Buffer KEY = Buffer.buffer("k");

  @TempDir
  private Path folder;

  static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : (Iterable<Path>) files::iterator) {
        Files.copy(file, to.resolve(from.relativize(file).toString()));
      }
    }
  }

  static void isRefused(BoroughOptions clone, ErrorCode code) {
    Borough node = Borough.create(clone);
    assertThatThrownBy(() -> await(node.start())).isInstanceOfSatisfying(BoroughException.class, failure -> {
      assertThat(failure.code()).isEqualTo(code);
      assertThat(failure).hasMessageStartingWith("dataDir: ");
    });
  }

  @Test
  void aCloneIsRefusedAndTheNodeThatRunsServesOn() throws IOException {
    Path copied = folder.resolve("clone");
    try (LocalCluster cluster = new LocalCluster(folder.resolve("nodes")).withShards(1)) {
      cluster.start(2);
      Borough first = cluster.node(0);
      await(first.partition("p").put(KEY, Buffer.buffer("1")));
      BoroughOptions original = cluster.options(1).setDataDir(folder.resolve("nodes/node-1").toString());
      await(cluster.node(1).stop());
      copy(Path.of(original.getDataDir()), copied);
      Borough again = Borough.create(original);
      await(again.start());
      cluster.nodes().set(1, again);
      Path data = Path.of(original.getDataDir());
      Awaitility.await().until(() -> RingFiles.outdates(data, copied));
      for (String file : List.of("node.json", "ring.bin")) { // as in a snapshot of the node that runs
        Files.write(copied.resolve(file), Files.readAllBytes(data.resolve(file)));
      }
      BoroughOptions clone = new BoroughOptions(original).setDataDir(copied.toString())
          .setBase(List.of(original.getBase().get(0)));

      isRefused(clone, ErrorCode.DATA_DIR_COPIED);
      try (StoppedFolder stopped = StoppedFolder.openToChange(copied)) { // as an operator would who knows better
        stopped.adopt(false);
      }
      isRefused(clone, ErrorCode.NODE_ID_IN_USE);
      isRefused(clone, ErrorCode.DATA_DIR_COPIED); // from now on also while the original is down

      await(first.partition("p").put(KEY, Buffer.buffer("2")));
      cluster.awaitSettled();
      for (Borough node : cluster.nodes()) {
        assertThat(await(node.partition("p").get(KEY))).hasToString("2");
      }
    }
  }
}
