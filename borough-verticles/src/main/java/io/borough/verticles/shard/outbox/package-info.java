/**
 * Brings the messages of turns from the outboxes of the shards that this node leads to their receivers.
 *
 * <p>The truth is in the stores: a message stays in its queue until it has arrived, and the receiver's mark makes a
 * second delivery harmless. So everything here may be forgotten at any time, and is at the end of a term. {@link
 * io.borough.verticles.shard.outbox.MarkDriver} has floors replace the marks that a shard no longer needs.
 *
 * <p>Thread: the shards' event loop. Start reading at {@link
 * io.borough.verticles.shard.outbox.OutboxDriver}.
 */
package io.borough.verticles.shard.outbox;
