/**
 * The replicas of a node and what they need of their logs: opening and closing them, their roles, and who leads them.
 *
 * <p>Thread: the shards' event loop. Start reading at {@code ShardLog} and {@code Replica}.
 */
package io.borough.verticles.shard.replica;
