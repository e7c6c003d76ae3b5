package io.borough.verticles.planner;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingMoments;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.ShardId;
import io.borough.impl.topology.ShardMove;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/** The moves that one step of a plan begins. Counts them, with the moves under way, against the planner's limits. */
final class PlannedMoves {
  private final Planner limits;
  private final NodeIndex nodes;
  private final NodeLoads loads;
  private final int[] movesByNode;
  private final Map<ShardId, RingShard> begun = new HashMap<>();
  private final Set<ShardId> atRisk;
  private int moveCount;

  PlannedMoves(Planner limits, Ring ring, NodeIndex nodes) {
    this.limits = limits;
    this.nodes = nodes;
    this.loads = NodeLoads.afterMoves(ring, nodes);
    this.atRisk = limits.backsUpLog() ? RingMoments.atRisk(ring) : Set.of();
    this.movesByNode = new int[nodes.count()];
    ring.shards().stream().filter(row -> row.move() != null).forEach(row -> count(row.move()));
  }

  /** Returns whether no further move may begin anywhere. */
  boolean isLimitReached() {
    return moveCount >= limits.maxMovesPerCluster();
  }

  /**
   * Returns whether a node may take part in one more move. True for a node that the ring does not have or that is not
   * live: such a node has no work with a move.
   */
  boolean isFree(int node) {
    return node == NodeIndex.UNKNOWN || !nodes.isLive(nodes.id(node)) || movesByNode[node] < limits.maxMovesPerNode();
  }

  /** Returns whether a move that is not urgent must wait for a log backup, which needs the shard's older replica. */
  boolean awaitsLogBackup(RingShard row) {
    return atRisk.contains(row.shard());
  }

  boolean hasBegun(RingShard row) {
    return begun.containsKey(row.shard());
  }

  void begin(RingShard row, ShardMove move) {
    assert !hasBegun(row) && nodes.hasLiveMajority(row.replicas())
        && (move.add() != null || nodes.hasLiveMajority(row.withMove(move).replicasAfterMove()))
        || broken(move + " is the second move of " + row + ", or lacks a live majority");
    begun.put(row.shard(), row.withMove(move));
    count(move);
    loads.add(move.add());
    loads.remove(move.remove());
  }

  /** Returns the rows that have a new move, by shard, each one epoch later. */
  Map<ShardId, RingShard> begun() {
    return begun;
  }

  /** Returns the replicas that each node holds when every move has ended; grows and shrinks as moves begin. */
  NodeLoads loadsAfter() {
    return loads;
  }

  private void count(ShardMove move) {
    moveCount++;
    count(move.add());
    count(move.remove());
  }

  private void count(NodeId nodeId) {
    int node = nodes.of(nodeId);
    if (node != NodeIndex.UNKNOWN) {
      movesByNode[node]++;
    }
  }

  /** Counts the moves and the replicas of the plan anew, from its rows. */
  boolean checkCounts(Ring ring) {
    List<RingShard> rows = ring.shards().stream().map(row -> begun.getOrDefault(row.shard(), row)).toList();
    List<ShardMove> all = rows.stream().filter(row -> row.move() != null).map(RingShard::move).toList();
    assert moveCount == all.size() && (begun.isEmpty() || all.size() <= limits.maxMovesPerCluster())
        || broken(all.size() + " moves are planned, and " + moveCount + " are counted");
    for (RingShard row : begun.values()) {
      NodeId added = row.move().add();
      assert added == null || !row.replicas().contains(added) && !ring.hasTombstone(row.shard(), added)
          && !nodes.hasFailed(row.shard(), nodes.of(added)) || broken(row + " adds a node that may not hold it");
      assert IntStream.of(nodes.of(added), nodes.of(row.move().remove())).filter(nodes::isUp).mapToObj(nodes::id)
          .allMatch(id -> all.stream().filter(move -> id.equals(move.add()) || id.equals(move.remove())).count()
              <= limits.maxMovesPerNode()) || broken(row + " gives a node too many moves");
    }
    NodeLoads counted = new NodeLoads(nodes);
    rows.forEach(row -> row.replicasAfterMove().forEach(counted::add));
    return loads.hasCountsOf(counted) || broken("the loads of the nodes differ from the planned rows");
  }
}
