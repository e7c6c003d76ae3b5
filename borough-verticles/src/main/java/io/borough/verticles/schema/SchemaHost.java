package io.borough.verticles.schema;

import io.borough.impl.async.Ticker;
import io.borough.impl.client.ClusterClient;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.membership.LiveNodes;
import io.borough.impl.node.ResourceStack;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.view.Views;
import io.vertx.core.Context;
import java.nio.file.Path;
import java.util.function.Supplier;

/**
 * What one run of a node provides to the check.
 *
 * @param contexts creates a context beside the node's own
 * @param file where the node notes the schemas that it has served
 * @param savedRing the ring that the data folder had before this run, or null
 * @param savedLevel the feature level with which that ring was stored, before it was lifted
 */
public record SchemaHost(NodeId nodeId, ClusterClient cluster, RoutingTable routes, LiveNodes liveNodes,
    Supplier<Context> contexts, ResourceStack resources, Ticker ticker, Path file, Ring savedRing, int savedLevel,
    Views views) {}
