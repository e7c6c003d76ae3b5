/**
 * The Ratis server of a node, its settings and threads, its elections, and the state machine that applies entries to a
 * shard's store.
 *
 * <p>Threads: those of Ratis, and workers. Start reading at {@code RatisServer} and {@code ShardStateMachine}.
 */
package io.borough.verticles.raft.server;
