package io.borough.verticles.offline;

import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.info.NodeState;
import io.borough.options.BoroughOptions;
import io.borough.verticles.raft.offline.GroupSeed;
import io.borough.verticles.ring.RestoredFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import java.util.UUID;

/** Makes a cluster whose feature level cannot rise, because a node of an earlier release is down. */
public final class HeldLevel {
  private HeldLevel() {}

  /** Makes the data folder of the cluster's other node, which has all replicas. */
  public static void seed(BoroughOptions options, int level) throws IOException {
    try (RestoredFolder folder =
        RestoredFolder.open(Path.of(options.getDataDir()), options.getClusterName(), new Random())) {
      UUID system = UUID.randomUUID();
      Ring ring = Ring.founded(options.getClusterName(), UUID.randomUUID().toString(), folder.row(level), system,
          options.getShards(), UUID::randomUUID).withRedundancy(0)
          .withNode(new RingNode(new NodeId("older"), "older", "127.0.0.1", 0, 0, 0, -1, "", 1, NodeState.DOWN, level));
      Restore.seedSystem(ring, new GroupSeed(folder.shards(), system));
      folder.finish(ring);
    }
  }
}
