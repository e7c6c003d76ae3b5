package io.borough.verticles.offline;

import io.borough.impl.topology.Arc;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.io.FileProblem;
import io.borough.verticles.raft.offline.StoppedGroup;
import io.borough.verticles.storage.stopped.StoreVerifier;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

/**
 * What was found in a data folder.
 *
 * @param nodeId the node of the folder; null when {@code node.json} is damaged
 * @param ringEpoch the version of the folder's copy of the ring; 0 when there is none
 * @param replicas ordered by shard; last those of groups that the copy of the ring does not name
 * @param bytes that were read
 * @param problems of all files
 */
public record Verification(
    NodeId nodeId, String clusterName, long ringEpoch, List<Replica> replicas, long bytes, List<FileProblem> problems) {
  /**
   * What one replica holds.
   *
   * @param shard null for a group that the folder's copy of the ring does not name
   * @param root the group's folder, or the seed of a child that the node has not published yet
   * @param peer the node's name in Raft
   * @param store null when there is none or it cannot be opened
   * @param arc the widest of which the state and the log have all records; null when they do not say
   * @param snapshots that are complete, the newest first
   * @param problems of this replica's files
   * @param isWhole whether the replica opens and serves when its node starts, which repairs some problems
   */
  public record Replica(ShardId shard, UUID group, Path root, String peer, StoppedGroup.Vote vote, StoppedGroup.Log log,
      StoreVerifier.Content store, Arc arc, List<StoppedGroup.Snapshot> snapshots, long bytes,
      List<FileProblem> problems, boolean isWhole) {
    boolean isSeed() {
      return !root.endsWith(group.toString());
    }

    /** Returns this replica as a copy of a shard that was split from it. */
    Replica as(ShardId child) {
      return new Replica(child, group, root, peer, vote, log, store, arc, snapshots, bytes, problems, isWhole);
    }
  }
}
