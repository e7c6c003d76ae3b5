package io.borough.verticles.raft;

import static io.borough.testing.Futures.await;

import io.borough.impl.topology.ShardId;
import io.borough.testing.WatchedVertx;
import io.borough.verticles.FakeBus;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Nodes for all tests of a class, which has them in a static field with {@code @RegisterExtension}. Each test gets a
 * new shard, for which it opens a group with a new id. The groups of earlier tests stay open, so a test that injects a
 * fault or damages a node needs nodes of its own. Thread: the test's.
 */
public final class SharedServers implements BeforeAllCallback, BeforeEachCallback, AfterAllCallback {
  private final List<String> names;
  private final List<TestNode> nodes = new ArrayList<>();
  private Path folder;
  private Vertx vertx;
  private int tests;

  public SharedServers(String... names) {
    this.names = List.of(names);
  }

  @Override
  public void beforeAll(ExtensionContext context) throws IOException {
    folder = Files.createTempDirectory("servers");
    vertx = new WatchedVertx().get();
    FakeBus bus = new FakeBus(vertx);
    names.forEach(name -> nodes.add(new TestNode(vertx, bus, name, folder.resolve(name), TestNode.options()).start()));
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    ShardId shard = ShardId.of(++tests);
    nodes.forEach(node -> node.use(shard));
  }

  @Override
  public void afterAll(ExtensionContext context) {
    TestNode.stopAll(nodes);
    await(vertx.close());
    LocalCluster.delete(folder);
  }

  public TestNode node(String name) {
    return nodes.get(names.indexOf(name));
  }
}
