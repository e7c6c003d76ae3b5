/**
 * A shard's part of a backup: the hold of its messages, and its checkpoint.
 *
 * <p>Threads: the shards' event loop. Workers make the checkpoints.
 */
package io.borough.verticles.shard.backup;
