/**
 * What shards, handlers and actors exchange about the attempts of durable tasks: the interface that is called, a
 * running attempt, and the stored outcome.
 *
 * <p>Threads: any, except that an attempt belongs to the context that has begun it. Start reading at {@code
 * TaskAttempt}.
 */
package io.borough.verticles.attempt;
