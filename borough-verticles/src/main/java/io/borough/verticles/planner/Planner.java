package io.borough.verticles.planner;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingMoments;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.ShardId;
import io.borough.impl.topology.ShardMove;
import io.borough.info.NodeState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Plans the next step from a ring towards a balanced one: a pure function, so that every coordinator plans the same.
 *
 * <p>First the replicas that shards lack ({@link ReplicaAdditions}), then the replicas that should be elsewhere or
 * nowhere ({@link ReplicaRemovals}). When neither is left and every node is live, replicas are evened out ({@link
 * ReplicaBalance}). A shard has one move at a time. When no move begins, leaders are evened out ({@link
 * LeaderBalance}), and last a replica is moved for a node that still leads nothing. With an unchanging set of nodes
 * the steps come to an end.
 *
 * @param redundancy replicas of a shard besides the first one, when there are enough nodes
 * @param maxMovesPerNode most moves at once that add a replica to a node or remove one from it
 * @param maxMovesPerCluster most moves at once in the cluster
 * @param backsUpLog whether balancing leaves out the shards whose log is {@link RingMoments#atRisk at risk}
 * @see "docs/internals/decisions/0005-own-placement.md"
 */
public record Planner(int redundancy, int maxMovesPerNode, int maxMovesPerCluster, boolean backsUpLog) {
  /**
   * Returns the next ring, one epoch later, or nothing when no ring is better.
   *
   * @param live ids of the nodes that are reachable now
   * @param expired ids of the nodes whose replicas are to be rebuilt on other nodes
   * @param failed the nodes that could not take a replica of a shard lately
   * @param unfit the nodes that should lead only where no other can
   */
  public Optional<Ring> next(Ring ring, Set<NodeId> live, Set<NodeId> expired, Set<FailedTarget> failed,
      Set<NodeId> unfit) {
    NodeIndex nodes = new NodeIndex(ring, live, failed, unfit);
    PlannedMoves moves = new PlannedMoves(this, ring, nodes);
    boolean complete = ReplicaAdditions.begin(this, ring, nodes, moves);
    boolean settled = ReplicaRemovals.begin(this, ring, nodes, moves, expired) && complete;
    boolean balances = settled && isWhole(ring, live, expired);
    if (balances) {
      ReplicaBalance.begin(ring, nodes, moves);
    }
    Map<ShardId, RingShard> changed = moves.begun();
    if (changed.isEmpty()) {
      changed = LeaderBalance.reordered(ring, nodes, replicasWanted(nodes.upCount()));
    }
    if (changed.isEmpty() && balances && ring.shards().stream().allMatch(row -> row.move() == null)) {
      ReplicaBalance.beginForIdleNode(ring, nodes, moves);
      changed = moves.begun();
    }
    assert changed.values().stream().allMatch(row -> checkRow(ring, ring.shard(row.shard()), row, live, expired))
        || broken("a row of the plan is wrong");
    assert moves.checkCounts(ring);
    return changed.isEmpty() ? Optional.empty() : Optional.of(with(ring, changed));
  }

  /** As above, when no node has failed to take a replica, and every node may lead. */
  public Optional<Ring> next(Ring ring, Set<NodeId> live, Set<NodeId> expired) {
    return next(ring, live, expired, Set.of(), Set.of());
  }

  /** Nothing is evened out while a node is unreachable for a short time: it may come back with its replicas. */
  private static boolean isWhole(Ring ring, Set<NodeId> live, Set<NodeId> expired) {
    return ring.nodes().stream().allMatch(node -> node.state() == NodeState.LEFT || node.state() == NodeState.JOINING
        || live.contains(node.nodeId()) || expired.contains(node.nodeId()));
  }

  int replicasWanted(int nodeCount) {
    return Math.min(redundancy + 1, nodeCount);
  }

  private static Ring with(Ring ring, Map<ShardId, RingShard> changed) {
    List<RingShard> shards = new ArrayList<>(ring.shards());
    shards.replaceAll(row -> changed.getOrDefault(row.shard(), row));
    return ring.withShards(shards);
  }

  private boolean checkRow(Ring ring, RingShard was, RingShard row, Set<NodeId> live, Set<NodeId> expired) {
    ShardMove move = row.move();
    assert was.move() == null && row.epoch() == was.epoch() + 1 && row.replicas().size() == was.replicas().size()
        && row.replicas().containsAll(was.replicas()) || broken(row + " is planned after " + was);
    NodeId gains = move == null ? row.replicas().get(0) : move.add();
    assert gains == null || ring.isUp(gains) && live.contains(gains) || broken(row + " relies on an absent node");
    if (move == null) {
      NodeId first = was.replicas().get(0);
      return !gains.equals(first) && (live.contains(first) || !ring.isUp(first)) || broken(row + " needs no new order");
    }
    boolean drains = move.remove() != null && ring.node(move.remove()) != null
        && ring.node(move.remove()).state() == NodeState.DRAINING;
    return (move.remove() == null ? row.replicas().size() <= redundancy
        : gains == null ? drains || row.replicas().size() > redundancy + 1
        : drains || expired.contains(move.remove()) || live.containsAll(row.replicas()))
        || broken(row + " has a move without a cause, at redundancy " + redundancy);
  }
}
