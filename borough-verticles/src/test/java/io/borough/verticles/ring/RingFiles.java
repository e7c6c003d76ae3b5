package io.borough.verticles.ring;

import io.borough.error.BoroughException;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads what data folders say about rings and lives, also while their nodes run. */
public final class RingFiles {
  private RingFiles() {}

  /** Returns the ring that a data folder has saved. */
  public static Ring read(Path data) throws IOException {
    return RingFile.read(Files.readAllBytes(data.resolve("ring.bin")));
  }

  /** Does to a stopped node's folder what a start does before it opens the replicas. */
  public static void markLifted(Path data, String clusterName) {
    try (DataFolder folder = DataFolder.open(data, clusterName)) {
      folder.saveLift();
    }
  }

  /** Returns whether the ring of one folder has a later life of the node than another folder; false when unreadable. */
  public static boolean outdates(Path witness, Path copy) {
    try {
      NodeRecord node = NodeRecord.read(Files.readAllBytes(copy.resolve("node.json")), "node.json");
      RingNode row = read(witness).node(node.nodeId());
      return row != null && row.life().number() > node.life().number();
    } catch (IOException | IllegalArgumentException | BoroughException e) {
      return false;
    }
  }
}
