/**
 * Runs turns: requests to a partition that are answered one after the other, each with its writes in one entry of the
 * log.
 *
 * <p>Start reading at {@link io.borough.verticles.actor.TurnRunner}. It passes each request to the partition's
 * {@code ActivePartition}, whose {@code ActorTurns} write through a {@code WritePipeline}.
 *
 * <p>Thread: the runner's context.
 *
 * @see "docs/internals/turns.md"
 */
package io.borough.verticles.actor;
