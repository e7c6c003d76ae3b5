package io.borough.verticles.ring;

import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingShard;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.io.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The empty cluster of one stopped node, set aside in its data folder while the node tries to join another cluster.
 *
 * <p>{@code node.json} changes first on the way out and last on the way back. So a crash leaves either the whole former
 * cluster, or a node without one. One thread at a time; blocks on the disk.
 */
public final class AbandonedCluster {
  private static final String FOLDER = "alone"; // beside the replicas, which may have a disk of their own

  private final Path path;
  private final NodeRecord node;
  private final Ring ring;
  private final List<Path> others; // what stays beside the replicas' folders

  private AbandonedCluster(Path path, NodeRecord node, Ring ring, List<Path> others) {
    this.path = path;
    this.node = node;
    this.ring = ring;
    this.others = others;
  }

  /** Makes a folder that of a node without a cluster, with the same id and ports. */
  public static AbandonedCluster setAside(Path path, String clusterName, Ring ring) throws IOException {
    try (DataFolder folder = DataFolder.open(path, clusterName)) {
      NodeRecord node = folder.node();
      Path aside = folder.shards().resolve(FOLDER);
      PrivateFiles.makeFolder(aside);
      folder.forgetCluster();
      moveReplicas(ring, folder.shards(), aside);
      return new AbandonedCluster(path, node, ring, DurableFiles.list(folder.shards()));
    }
  }

  /** Brings the cluster back and returns true, unless the node has become a member of another one. */
  public boolean restore() throws IOException {
    try (DataFolder folder = DataFolder.open(path, node.clusterName())) {
      if (folder.node().hasCluster() || !others.containsAll(DurableFiles.list(folder.shards()))) {
        return false;
      }
      moveReplicas(ring, folder.shards().resolve(FOLDER), folder.shards());
      folder.save(ring);
      folder.save(node);
      return true;
    }
  }

  /** Deletes the replicas, when the node has joined. */
  public void delete() throws IOException {
    deleteIn(path.resolve("shards"));
  }

  static void deleteIn(Path shards) throws IOException {
    if (Files.exists(shards.resolve(FOLDER))) {
      DurableFiles.delete(shards.resolve(FOLDER));
    }
  }

  private static void moveReplicas(Ring ring, Path from, Path to) throws IOException {
    for (RingShard shard : ring.shards()) {
      DurableFiles.move(from.resolve(shard.groupId().toString()), to.resolve(shard.groupId().toString()));
    }
    DurableFiles.sync(from);
  }
}
