package io.borough.verticles.erasure;

import io.borough.impl.async.NodeClock;
import io.borough.impl.client.ClusterClient;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.command.erasure.OpenErasure;
import io.borough.impl.membership.LiveNodes;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Messenger;
import io.borough.impl.view.Views;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * What erasures need of their node.
 *
 * @param open returns the open erasures of this node's replica of a shard, on any thread and without blocking
 * @param sweepDue returns, in the same way, whether a step of the index sweep would advance them
 * @param searchArc returns, in the same way, the stored {@link SearchArc}, or null
 */
public record ErasureHost(NodeId nodeId, Messenger messenger, RoutingTable routes, LiveNodes nodes,
    ClusterClient cluster, Views views, NodeClock clock, Function<ShardId, List<OpenErasure>> open,
    Predicate<ShardId> sweepDue, Function<ShardId, Arc> searchArc) {
  /** The deadline of each call. One that fails is repeated for as long as its erasure is open. */
  static final long CALL_MS = 5_000;

  /** Returns whether some shard has no live majority, so that no log backup can be made. */
  boolean lacksMajority() {
    return routes.ring().shards().stream().anyMatch(row ->
        2 * row.replicas().stream().filter(node -> nodes.byNodeId(node) != null).count() <= row.replicas().size());
  }

  SearchArc searchArcOf(ShardId shard) {
    return new SearchArc(routes.ring(), shard, searchArc.apply(shard));
  }
}
