/**
 * Splits shards while they serve. Start at {@link io.borough.verticles.shard.split.SplitDriver}, the leader's side;
 * {@link io.borough.verticles.shard.split.SeedHandler} is that of every replica. Thread: the shards' event loop.
 */
package io.borough.verticles.shard.split;
