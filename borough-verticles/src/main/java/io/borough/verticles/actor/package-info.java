/**
 * Runs turns: requests to a partition that are answered one after the other, each with its writes in one entry of the
 * log.
 *
 * <p>Start reading at {@link io.borough.verticles.actor.TurnRunner}. It passes each request to the partition's
 * {@code ActivePartition}, whose {@code ActorTurns} run in a {@code TurnChain}. Thread: the runner's context.
 */
package io.borough.verticles.actor;
