package io.borough.verticles.planner;

import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.ShardId;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The widths of a ring's arcs as powers of two. A cluster is founded with equal arcs and a split halves one, so the
 * rounding loses only a few points. Immutable.
 */
final class ArcSizes {
  /** The size of the widest arcs. An arc that is narrower than this part of them has the size 1. */
  static final int WIDEST = 256;

  private final Map<ShardId, Integer> sizes = new HashMap<>();

  ArcSizes(Ring ring) {
    List<RingShard> rows = ring.shards().stream().filter(row -> !row.shard().isSystem())
        .sorted(Comparator.comparing(RingShard::arcStart, Long::compareUnsigned)).toList();
    Map<ShardId, Double> widths = new HashMap<>();
    for (int i = 0; i < rows.size(); i++) {
      long last = rows.get((i + 1) % rows.size()).arcStart() - 1;
      widths.put(rows.get(i).shard(), (last - rows.get(i).arcStart() >>> 1) + 1.0); // halved, to have no sign
    }
    double widest = Collections.max(widths.values());
    widths.forEach((shard, width) ->
        sizes.put(shard, Integer.highestOneBit(Math.max(1, (int) (1.5 * WIDEST * width / widest)))));
  }

  /** Returns the size of a data shard's arc, 1 to {@link #WIDEST}. */
  int of(ShardId shard) {
    return sizes.get(shard);
  }

  /**
   * Returns the shards that may be among the next splits if each split halves a widest arc; the widest first. Splitting
   * them in any other order leads to arcs that are as even.
   *
   * @param splits how many are to come, 1 or more
   */
  List<ShardId> candidates(int splits) {
    return sizes.keySet().stream()
        .filter(shard -> sizes.values().stream().mapToInt(size -> Math.max(0, size / of(shard) - 1)).sum() < splits)
        .sorted(Comparator.<ShardId>comparingInt(shard -> -of(shard)).thenComparing(Comparator.naturalOrder()))
        .toList();
  }
}
