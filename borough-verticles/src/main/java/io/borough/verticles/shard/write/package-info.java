/**
 * The way of writes into a shard's log: checking them, holding them behind a partition's turn, and batching them into
 * entries.
 *
 * <p>Thread: the shards' event loop. Start reading at {@code CommandBatcher}.
 */
package io.borough.verticles.shard.write;
