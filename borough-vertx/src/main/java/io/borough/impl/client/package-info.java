/**
 * Turns calls of the API into messages: finds the shard of a partition and the shard's leader, and retries what is safe
 * to retry.
 *
 * <p>Three types are called a node. {@link io.borough.impl.client.ClientRuntime} sends the calls of a node, whatever
 * the node's role; start reading there. {@link io.borough.impl.node.ClientNode} is a node with the role CLIENT.
 * {@code DataNode}, in borough-verticles, is a node with the role DATA.
 *
 * <p>A put goes from {@code PartitionClient} through {@link io.borough.impl.client.BatchClient} and {@link
 * io.borough.impl.client.PartitionCalls} to {@link io.borough.impl.client.routing.RequestRouter}, which finds the
 * leader in {@link io.borough.impl.client.routing.RoutingTable}. Thread: any; futures complete on the caller's context.
 */
package io.borough.impl.client;
