/**
 * Runs the durable tasks of the shards that this node leads. The store has a queue for each name of a function, and one
 * of stored outcomes; nothing in this package has to outlive a term.
 *
 * <p>Start at {@link io.borough.verticles.shard.task.TaskDriver}. Thread: the shards' event loop.
 */
package io.borough.verticles.shard.task;
