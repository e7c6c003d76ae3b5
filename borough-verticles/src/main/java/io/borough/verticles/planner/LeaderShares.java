package io.borough.verticles.planner;

import static io.borough.impl.invariant.Invariants.broken;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;

/**
 * Evens out the sums of the arcs that nodes lead, where the arcs differ in size. Like {@link LoadBalancer} it shifts
 * leaders along paths of nodes, but here a node within a path may get another size than it gives.
 *
 * <p>Every shift makes the {@link #cost} smaller, so balancing ends. With equal weights no node then leads nothing
 * while a path reaches it from a node that leads two shards.
 */
final class LeaderShares {
  private static final int NONE = -1;
  private static final int FRACTION_BITS = 12; // whole numbers, so that no rounding makes a circle of shifts pay

  private final NodeIndex nodes;
  private final int[] sizes;
  private final int[][] candidates;
  private final int[] leaders;
  private final long[] shares; // by node
  private final BitSet[] led; // by node

  /**
   * Balances leaders. The arrays are by row.
   *
   * @param candidates the nodes that may get a row; only nodes that are UP
   * @param start the node that leads a row, or -1 for a row that has neither a leader nor candidates
   */
  LeaderShares(NodeIndex nodes, int[] sizes, int[][] candidates, int[] start) {
    this.nodes = nodes;
    this.sizes = sizes;
    this.candidates = candidates;
    leaders = new int[start.length];
    Arrays.fill(leaders, NONE);
    shares = new long[nodes.count()];
    led = new BitSet[nodes.count()];
    Arrays.setAll(led, node -> new BitSet());
    IntStream.range(0, start.length).filter(row -> start[row] != NONE).forEach(row -> assign(row, start[row]));
    boolean shifted = true;
    while (shifted) {
      shifted = false;
      for (int node : nodes.up().toArray()) {
        shifted |= shiftFrom(node);
      }
    }
  }

  /** Returns the node that leads each row, or -1. */
  int[] leaders() {
    return leaders;
  }

  /** Returns the sum of share²/weight over the nodes, which is smallest when the shares follow the weights. */
  long cost() {
    assert nodes.up().allMatch(node -> shares[node] == led[node].stream().mapToLong(row -> sizes[row]).sum()
        && led[node].stream().allMatch(row -> leaders[row] == node)) || broken("a share differs from its arcs");
    return nodes.up().mapToLong(node -> cost(node, shares[node])).sum();
  }

  private long cost(int node, long share) {
    return (share * share << FRACTION_BITS) / nodes.weight(node);
  }

  private long addedCost(int node, int size) {
    return cost(node, shares[node] + size) - cost(node, shares[node]);
  }

  private boolean shiftFrom(int from) {
    int[] reachedBy = new int[nodes.count()]; // the row that would come to a node
    Arrays.fill(reachedBy, NONE);
    long[] pathCost = new long[nodes.count()]; // what the path to a node adds at the nodes before it
    Queue<Integer> next = new ArrayDeque<>(List.of(from));
    while (!next.isEmpty()) {
      int through = next.remove();
      int got = through == from ? 0 : sizes[reachedBy[through]];
      for (int row = led[through].nextSetBit(0); row >= 0; row = led[through].nextSetBit(row + 1)) {
        long added = pathCost[through] + addedCost(through, got - sizes[row]);
        for (int to : candidates[row]) {
          if (to == from || isInPath(reachedBy, through, to)) {
            continue;
          }
          if (added + addedCost(to, sizes[row]) < 0) {
            reachedBy[to] = row;
            shiftAlong(reachedBy, to);
            return true;
          }
          if (reachedBy[to] == NONE) {
            reachedBy[to] = row;
            pathCost[to] = added;
            next.add(to);
          }
        }
      }
    }
    return false;
  }

  private boolean isInPath(int[] reachedBy, int end, int wanted) {
    for (int node = end; reachedBy[node] != NONE; node = leaders[reachedBy[node]]) {
      if (node == wanted) {
        return true;
      }
    }
    return false;
  }

  private void shiftAlong(int[] reachedBy, int end) {
    int node = end;
    for (int row = reachedBy[node]; row != NONE; row = reachedBy[node]) {
      int giver = leaders[row];
      shares[giver] -= sizes[row];
      led[giver].clear(row);
      assign(row, node);
      node = giver;
    }
  }

  private void assign(int row, int node) {
    leaders[row] = node;
    shares[node] += sizes[row];
    led[node].set(row);
  }
}
