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

  /** Returns the first of the shards with the widest arcs. */
  ShardId widest() {
    return sizes.keySet().stream().filter(shard -> of(shard) == WIDEST).min(Comparator.naturalOrder()).orElseThrow();
  }
}
