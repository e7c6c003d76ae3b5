/**
 * Watches the replicas of a node: leaders that are isolated or about to stop, and replicas that differ.
 *
 * <p>Thread: the shards' event loop.
 */
package io.borough.verticles.shard.monitor;
