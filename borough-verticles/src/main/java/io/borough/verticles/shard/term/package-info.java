/**
 * How a feature joins the shards, and the life cycle of work that a shard's leader does for one term and then forgets,
 * such as delivering messages.
 *
 * <p>Thread: the event loop of the node's shards. Start reading at {@code ShardFeature} and {@code TermDriver}.
 */
package io.borough.verticles.shard.term;
