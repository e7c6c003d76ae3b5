package io.borough.verticles.node.figures;

import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.message.StatusMessages.SplitFigures;
import io.borough.impl.topology.Ring;
import io.borough.verticles.metrics.MetricRegistrar;
import io.borough.verticles.metrics.MetricSource;
import io.borough.verticles.ring.RingVerticle;
import java.util.function.Supplier;

/**
 * What a node reports of the splits of shards. Any thread.
 *
 * @param verticle returns null early in the node's start
 */
public record SplitMetrics(RoutingTable routes, Supplier<RingVerticle> verticle) implements MetricSource {
  @Override
  public void registerMetrics(MetricRegistrar metrics) {
    metrics.register("borough.ring.shards", "Data shards of the cluster's ring", () -> {
      Ring ring = routes.ring();
      return ring == null ? 0 : ring.shards().size() - 1;
    });
    metrics.register("borough.splits.abandoned.total", "Splits of shards that this node has seen abandoned", () -> {
      RingVerticle ring = verticle.get();
      return ring == null ? 0 : ring.abandonedSplits();
    });
  }

  public SplitFigures figures() {
    RingVerticle ring = verticle.get();
    return ring == null ? SplitFigures.NONE : ring.splitFigures();
  }
}
