package io.borough.verticles.node.figures;

import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.membership.Membership;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingShard;
import io.borough.info.NodeState;
import io.borough.verticles.metrics.MetricRegistrar;
import io.borough.verticles.metrics.MetricSource;

/** What a node reports of the copies that its cluster lacks. Any thread. */
public record CopyMetrics(RoutingTable routes, Membership membership) implements MetricSource {
  @Override
  public void registerMetrics(MetricRegistrar metrics) {
    metrics.register("borough.shards.lacking.copies", "Shards with fewer copies on live nodes than the cluster wants",
        () -> {
          Ring ring = routes.ring();
          return ring == null ? 0
              : ring.shards().stream().filter(shard -> liveCopies(ring, shard) < ring.wantedCopies()).count();
        });
  }

  /** Asks the membership too, because a ring without a majority cannot record that a node is down. */
  private long liveCopies(Ring ring, RingShard shard) {
    return shard.replicas().stream().filter(nodeId -> membership.byNodeId(nodeId) != null && ring.node(nodeId) != null
        && ring.node(nodeId).state() != NodeState.DOWN).count();
  }
}
