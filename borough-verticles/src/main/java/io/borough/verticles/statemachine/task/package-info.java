/**
 * What shards, stores, handlers and actors exchange about durable tasks: the interface that is called, a running
 * attempt, the stored outcome, and what an entry has done to the queues.
 *
 * <p>Threads: any, except that an attempt belongs to the context that has begun it.
 */
package io.borough.verticles.statemachine.task;
