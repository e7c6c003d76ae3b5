package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;

import io.borough.testing.NodeTest;
import io.borough.verticles.kit.CapturedLog;
import io.borough.verticles.kit.LocalCluster;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the other nodes log when a node is gone. */
@NodeTest
class LostNodeLogTest {
  /** One of two nodes has no majority, so no coordinator marks the other as DOWN. */
  @Test
  void aLostNodeIsNamedAlsoWithoutACoordinator(@TempDir Path folder) {
    try (CapturedLog log = new CapturedLog(); LocalCluster cluster = new LocalCluster(folder).withShards(1).start(2)) {
      String nodeId = cluster.node(1).nodeId();

      await(cluster.node(1).stop());

      log.awaitLine("Node " + nodeId + " has stopped, or cannot be reached");
    }
  }
}
