package io.borough.verticles.planner;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.ShardId;
import io.borough.impl.topology.ShardMove;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Moves replicas where that improves the whole: first out of a zone that holds two of a shard while another zone holds
 * none, then from heavily to lightly loaded nodes, to zones that hold no more of the shard than the former one.
 *
 * <p>Every move makes one of three numbers smaller and none before it greater, so balancing ends: the replicas that
 * share a zone, the sum of n²/weight, and that sum for data shards. A node stays as it is when every shard that it
 * could be given has a tombstone there.
 */
final class ReplicaBalance {
  private final NodeIndex nodes;
  private final PlannedMoves moves;
  private final NodeLoads loads;
  private final CandidateRanking ranking;
  private final List<Movable> rows;
  private final List<List<Movable>> held = new ArrayList<>(); // the rows by node
  private final int zoneCount;

  /** A row that may be moved, and the nodes that hold it. */
  private record Movable(RingShard row, int[] holders) {}

  private ReplicaBalance(Ring ring, NodeIndex nodes, PlannedMoves moves) {
    this.nodes = nodes;
    this.moves = moves;
    loads = moves.loadsAfter();
    ranking = new CandidateRanking(ring, nodes, loads);
    rows = ring.shards().stream().filter(row -> row.move() == null && !moves.hasBegun(row))
        .filter(row -> !moves.awaitsLogBackup(row))
        .map(row -> new Movable(row, nodes.of(row.replicas())))
        .filter(row -> IntStream.of(row.holders).allMatch(nodes::isUp)).toList();
    zoneCount = nodes.upZoneCount();
    IntStream.range(0, nodes.count()).forEach(node -> held.add(new ArrayList<>()));
    rows.forEach(row -> IntStream.of(row.holders).forEach(node -> held.get(node).add(row)));
  }

  /** Begins as many moves as the limits allow. */
  static void begin(Ring ring, NodeIndex nodes, PlannedMoves moves) {
    ReplicaBalance balance = new ReplicaBalance(ring, nodes, moves);
    balance.rows.forEach(balance::separateZones);
    boolean moved = true;
    while (moved && !moves.isLimitReached()) {
      moved = balance.relieve();
    }
  }

  /**
   * Begins one move if a node leads nothing although there are enough data shards. That happens where the system shard
   * stands in for a data shard in the counts of replicas. So the move evens out the replicas of data shards alone, and
   * leaves all replicas as even as they are. To be called when nothing else is planned or under way.
   */
  static void beginForIdleNode(Ring ring, NodeIndex nodes, PlannedMoves moves) {
    Set<NodeId> leaders = ring.shards().stream().filter(row -> !row.shard().isSystem())
        .map(row -> row.replicas().get(0)).collect(Collectors.toSet());
    if (!moves.isLimitReached() && ring.shards().size() > nodes.upCount()
        && nodes.up().anyMatch(node -> nodes.isFit(node) && !leaders.contains(nodes.id(node)))) {
      new ReplicaBalance(ring, nodes, moves).evenOut(NodeLoads.ofDataShards(ring, nodes));
    }
  }

  private void evenOut(NodeLoads data) {
    int[] light = nodes.up().boxed().sorted(data::lighterFirst).mapToInt(node -> node).toArray();
    for (int from : nodes.up().boxed().sorted(data::heavierFirst).toList()) {
      for (int to : IntStream.of(light).takeWhile(node -> data.isBetterMoved(from, node)).toArray()) {
        for (Movable row : held.get(from)) {
          if (!row.row.shard().isSystem() && !loads.isWorseMoved(from, to) && mayMove(row, from, to)) {
            move(row, from, to);
            return;
          }
        }
      }
    }
  }

  private void separateZones(Movable row) {
    if (moves.isLimitReached() || zoneCount < 2) {
      return;
    }
    ShardId shard = row.row.shard();
    IntStream.of(row.holders).filter(node -> nodes.countInZoneOf(node, row.holders) > 1).boxed()
        .min(loads::heavierFirst).filter(moves::isFree)
        .ifPresent(crowded -> {
          int[] others = IntStream.of(row.holders).filter(holder -> holder != crowded).toArray();
          int target = ranking.best(shard, others,
              node -> ranking.mayHold(node, shard, row.holders) && moves.isFree(node));
          if (target >= 0 && nodes.countInZoneOf(target, others) < nodes.countInZoneOf(crowded, others)) {
            move(row, crowded, target);
          }
        });
  }

  /**
   * Begins one move, from the heaviest node that can be relieved to the lightest node that can take one of its rows.
   */
  private boolean relieve() {
    int[] light = nodes.up().boxed().sorted(loads::lighterFirst).mapToInt(node -> node).toArray();
    int[] heavy = nodes.up().boxed().sorted(loads::heavierFirst).mapToInt(node -> node).toArray();
    for (int from : heavy) {
      if (!loads.isBetterMoved(from, light[0])) {
        return false;
      }
      if (moves.isFree(from) && relieve(from, light)) {
        return true;
      }
    }
    return false;
  }

  private boolean relieve(int from, int[] light) {
    for (int to : light) {
      if (!loads.isBetterMoved(from, to)) {
        return false;
      }
      if (!moves.isFree(to)) {
        continue;
      }
      for (Movable row : held.get(from)) {
        if (!moves.hasBegun(row.row) && mayMove(row, from, to)) {
          move(row, from, to);
          return true;
        }
      }
    }
    return false;
  }

  private boolean mayMove(Movable row, int from, int to) {
    return ranking.mayHold(to, row.row.shard(), row.holders)
        && nodes.countInZoneOf(to, row.holders, from) <= nodes.countInZoneOf(from, row.holders, from);
  }

  private void move(Movable row, int from, int to) {
    assert !moves.awaitsLogBackup(row.row) || broken(row.row + " moves before the log backup that needs it");
    assert nodes.countInZoneOf(to, row.holders, from) + (loads.isWorseMoved(from, to) ? 1 : 0)
        <= nodes.countInZoneOf(from, row.holders, from) || broken("a move of " + row.row + " worsens the balance");
    moves.begin(row.row, new ShardMove(nodes.id(to), nodes.id(from)));
  }
}
