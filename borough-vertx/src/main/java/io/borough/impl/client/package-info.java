/**
 * Turns calls of the API into messages: finds the shard of a partition and the shard's leader, and retries what is safe
 * to retry.
 *
 * <p>{@link io.borough.impl.client.ClientRuntime} opens the parts that send a node's calls,
 * whatever the node's role. Other classes call through {@link io.borough.impl.client.ClusterClient}; start reading
 * there.
 *
 * <p>A put goes from {@code PartitionClient} through {@link io.borough.impl.client.call.PartitionCalls} to {@link
 * io.borough.impl.client.routing.RequestRouter}, which finds the leader in {@link
 * io.borough.impl.client.routing.RoutingTable}. Thread: any; futures complete on the caller's context.
 */
package io.borough.impl.client;
