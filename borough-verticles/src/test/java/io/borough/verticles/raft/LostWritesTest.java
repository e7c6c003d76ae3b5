package io.borough.verticles.raft;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.borough.impl.message.RaftRole;
import io.borough.testing.LongTest;
import io.borough.testing.NodeTest;
import io.borough.testing.WatchedVertx;
import io.borough.verticles.FakeBus;
import io.borough.verticles.io.DurableFiles;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A disk that was put back to an earlier state, and a replica that has what was acknowledged since. */
@NodeTest
@LongTest
class LostWritesTest {
  private static final UUID GROUP = UUID.fromString("6a1f1c1e-93f5-4c0e-8b1d-0c8f6b7a0017");
  private static final Duration PATIENCE = Duration.ofSeconds(40);

  @TempDir
  private Path folder;

  private final Vertx vertx = new WatchedVertx().get();
  private final FakeBus bus = new FakeBus(vertx);
  private final List<TestNode> nodes = new ArrayList<>();

  @AfterEach
  void stop() {
    TestNode.stopAll(nodes);
    await(vertx.close());
  }

  private TestNode start(String name) {
    TestNode node = new TestNode(vertx, bus, name, folder.resolve(name), TestNode.options()).start();
    nodes.add(node);
    return node;
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : (Iterable<Path>) files::iterator) {
        Files.copy(file, to.resolve(from.relativize(file).toString()));
      }
    }
  }

  /** It would refuse its leader's entries for ever, and nobody would know. */
  @Test
  void aReplicaWithWritesThatAMajorityHasLostStopsAndSaysSo() throws IOException {
    TestNode a = start("a");
    a.open(GROUP, a);
    await().atMost(PATIENCE).until(a::leads);
    TestNode b = start("b");
    TestNode c = start("c");
    a.grow(GROUP, b, c);
    await(a.put("k", "v"));
    TestNode.stopAll(List.of(b, c));
    copy(folder.resolve("b"), folder.resolve("earlier"));
    b.start();
    b.open(GROUP);
    for (int i = 0; i < 20; i++) {
      await().atMost(PATIENCE).ignoreExceptions().until(() -> await((a.leads() ? a : b).put("k", "later")) != null);
    }
    TestNode.stopAll(List.of(a, b));
    DurableFiles.delete(folder.resolve("b"));
    Files.move(folder.resolve("earlier"), folder.resolve("b"));

    for (TestNode each : List.of(b, c)) {
      each.start();
      each.open(GROUP);
    }
    await().atMost(PATIENCE).until(() -> b.leads() || c.leads());
    a.start();
    a.open(GROUP);
    await().atMost(PATIENCE).until(() -> a.state().role() == RaftRole.CLOSED);
    await().atMost(PATIENCE).until(() -> a.failedReplicas() > 0);
    assertThat((b.leads() ? b : c).get("k")).isEqualTo("v");
  }

  /** Ratis believes what a follower has once confirmed, and would send nothing before the shard's next write. */
  @Test
  void aFollowerThatWasPutBackCatchesUpInAnIdleShard() throws IOException {
    TestNode a = start("a");
    a.open(GROUP, a);
    await().atMost(PATIENCE).until(a::leads);
    TestNode b = start("b");
    a.grow(GROUP, b, start("c"));
    b.stop();
    copy(folder.resolve("b"), folder.resolve("earlier"));
    b.start();
    b.open(GROUP);
    await(a.put("k", "later"));
    await().atMost(PATIENCE).until(() -> "later".equals(b.getLocal("k")));
    b.stop();
    DurableFiles.delete(folder.resolve("b"));
    Files.move(folder.resolve("earlier"), folder.resolve("b"));
    b.start();
    b.open(GROUP);
    await().atMost(PATIENCE).until(() -> "later".equals(b.getLocal("k")));
  }
}
