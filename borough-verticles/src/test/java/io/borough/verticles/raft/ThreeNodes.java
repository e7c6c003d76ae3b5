package io.borough.verticles.raft;

import static io.borough.testing.Futures.await;
import static org.awaitility.Awaitility.await;

import io.borough.options.RaftOptions;
import io.borough.testing.WatchedVertx;
import io.borough.verticles.FakeBus;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes that run, the first of which leads a group of its own; the test adds the others. */
abstract class ThreeNodes {
  @TempDir
  Path folder;

  final Vertx vertx = new WatchedVertx().get();
  final FakeBus bus = new FakeBus(vertx);
  TestNode a;
  TestNode b;
  TestNode c;

  void start(UUID group, RaftOptions options) {
    a = node("a", options).start();
    b = node("b", options).start();
    c = node("c", options).start();
    a.open(group, a);
    await().atMost(Duration.ofSeconds(40)).until(a::leads);
  }

  TestNode node(String nodeId, RaftOptions options) {
    return new TestNode(vertx, bus, nodeId, folder.resolve(nodeId), options);
  }

  @AfterEach
  void stopNodes() {
    TestNode.stopAll(Stream.of(a, b, c).filter(Objects::nonNull).toList());
    await(vertx.close());
  }
}
