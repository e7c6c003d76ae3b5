/**
 * The life cycle of work that a shard's leader does for one term and then forgets, such as delivering messages.
 *
 * <p>Thread: the event loop of the node's shards. Start reading at {@code TermDriver}.
 */
package io.borough.verticles.shard.term;
