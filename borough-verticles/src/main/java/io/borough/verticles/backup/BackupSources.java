package io.borough.verticles.backup;

import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.RingShard;
import io.borough.verticles.backup.store.Manifest;
import java.util.Comparator;
import java.util.Map;
import java.util.function.Predicate;

/** Chooses the replica of each shard that gives its checkpoint. Pure. */
final class BackupSources {
  private BackupSources() {}

  /**
   * Returns the node of a live replica, or null when there is none.
   *
   * <p>The replica of the former backup comes first, because only its files are in the target. Then comes a follower,
   * whose pause for the checkpoint no caller notices.
   *
   * @param former null when there is no earlier backup
   * @param leader null when none is known
   * @param failures how often each node has failed in earlier attempts at this backup
   */
  static NodeId choose(RingShard shard, Manifest former, NodeId leader, Predicate<NodeId> isLive,
      Map<NodeId, Integer> failures) {
    NodeId same = former == null ? null : former.shards().stream().filter(each -> each.shard().equals(shard.shard()))
        .map(Manifest.Shard::node).findFirst().orElse(null);
    NodeId leaving = shard.move() == null ? null : shard.move().remove();
    return shard.replicas().stream().filter(isLive)
        .min(Comparator.<NodeId>comparingInt(node -> failures.getOrDefault(node, 0))
            .thenComparing(node -> node.equals(leaving))
            .thenComparing(node -> !node.equals(same))
            .thenComparing(node -> node.equals(leader)))
        .orElse(null);
  }
}
