/**
 * Watches the replicas of a node: leaders that are isolated or about to stop, replicas that differ, and erasures that
 * are not purged. Thread: the shards' event loop.
 */
package io.borough.verticles.shard.monitor;
