/**
 * What a store tells its shard about the messages between partitions.
 *
 * <p>Threads: any.
 */
package io.borough.verticles.statemachine.outbox;
