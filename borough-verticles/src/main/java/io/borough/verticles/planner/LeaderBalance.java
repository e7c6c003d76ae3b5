package io.borough.verticles.planner;

import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.ShardId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Spreads the preferred leaders over the nodes that are UP, so that the sums of the arcs that they lead follow their
 * weights. The preferred leader is the first replica of a row, so this reorders rows and moves no data.
 *
 * <p>A node without actors that others have leads only where no other replica's node is UP: it would refuse the
 * requests to their partitions. While most nodes lack them, all lead as if they had them: see {@link NodeIndex}.
 *
 * <p>The system shard's leader has little to do and is not counted. A row whose first replica is on a node that is UP
 * and not live keeps its order: the node's shards elect other leaders by themselves, and after a moment it is back.
 */
final class LeaderBalance {
  private static final int[] NOWHERE = {};
  private static final int NONE = -1;

  private final NodeIndex nodes;
  private final List<RingShard> rows;
  private final int[] sizes; // by row, as the next two
  private final int[][] candidates; // none for a row that keeps its order
  private final int[] present; // the preferred leader, if it may stay

  private LeaderBalance(Ring ring, NodeIndex nodes) {
    this.nodes = nodes;
    rows = ring.shards().stream().filter(row -> !row.shard().isSystem()).toList();
    sizes = rows.stream().map(RingShard::shard).mapToInt(new ArcSizes(ring)::of).toArray();
    candidates = new int[rows.size()][];
    present = new int[rows.size()];
  }

  /**
   * Returns the rows that should be in another order, by shard, each one epoch later.
   *
   * @param replicasWanted a shard with fewer replicas is still growing, and keeps its leader until it has them
   */
  static Map<ShardId, RingShard> reordered(Ring ring, NodeIndex nodes, int replicasWanted) {
    LeaderBalance balance = new LeaderBalance(ring, nodes);
    for (int i = 0; i < balance.rows.size(); i++) {
      balance.addRow(i, replicasWanted);
    }
    return balance.changed(balance.leaders());
  }

  private void addRow(int index, int replicasWanted) {
    RingShard row = rows.get(index);
    int first = nodes.of(row.replicas().get(0));
    boolean settled = row.move() == null && row.replicas().size() >= replicasWanted && !nodes.isAwayForAMoment(first);
    int[] up = IntStream.of(nodes.of(row.replicas())).filter(nodes::isUp).toArray();
    int[] fit = IntStream.of(up).filter(nodes::isFit).toArray();
    candidates[index] = !settled ? NOWHERE : IntStream.of(fit.length > 0 ? fit : up).boxed()
        .sorted((one, other) -> nodes.compareTies(row.shard(), one, other)).mapToInt(node -> node).toArray();
    present[index] = nodes.isUp(first) && (!settled || fit.length == 0 || nodes.isFit(first)) ? first : NONE;
  }

  /**
   * Returns each row's leader. The widest arcs first is best where every node may lead every shard, but ignores where
   * the narrow arcs' replicas are. So it counts only if it ends more evenly than shifts from the present leaders.
   */
  private int[] leaders() {
    int[] packed = widestFirst();
    if (IntStream.of(sizes).allMatch(size -> size == ArcSizes.WIDEST)) {
      return packed;
    }
    LeaderShares anew = new LeaderShares(nodes, sizes, candidates, packed);
    LeaderShares shifted = new LeaderShares(nodes, sizes, candidates,
        IntStream.range(0, rows.size()).map(row -> present[row] == NONE ? packed[row] : present[row]).toArray());
    return (anew.cost() < shifted.cost() ? anew : shifted).leaders();
  }

  /** Balances the arcs of each size by their number, on top of all wider ones. */
  private int[] widestFirst() {
    int[] leaders = new int[rows.size()];
    for (int size = ArcSizes.WIDEST; size > 0; size /= 2) {
      int unit = size;
      int[] equal = IntStream.range(0, rows.size()).filter(row -> sizes[row] == unit).toArray();
      if (equal.length == 0) {
        continue;
      }
      NodeLoads loads = new NodeLoads(nodes);
      IntStream.range(0, rows.size()).filter(row -> sizes[row] > unit && leaders[row] != NONE)
          .forEach(row -> loads.add(leaders[row], sizes[row] / unit));
      LoadBalancer balancer = new LoadBalancer(nodes, loads, rows.size());
      IntStream.of(equal).filter(row -> present[row] != NONE).forEach(row -> balancer.assign(row, present[row]));
      IntStream.of(equal).filter(row -> present[row] == NONE).forEach(row ->
          IntStream.of(candidates[row]).boxed().min(loads::lighterFirst).ifPresent(node -> balancer.assign(row, node)));
      balancer.balance(row -> candidates[row], row -> row);
      IntStream.of(equal).forEach(row -> leaders[row] = balancer.holder(row));
    }
    return leaders;
  }

  private Map<ShardId, RingShard> changed(int[] leaders) {
    Map<ShardId, RingShard> changed = new HashMap<>();
    for (int i = 0; i < rows.size(); i++) {
      RingShard row = rows.get(i);
      int leader = leaders[i];
      if (leader >= 0 && !row.replicas().get(0).equals(nodes.id(leader))) {
        List<NodeId> order = new ArrayList<>(row.replicas());
        order.remove(nodes.id(leader));
        order.add(0, nodes.id(leader));
        changed.put(row.shard(), row.withReplicas(order));
      }
    }
    return changed;
  }
}
