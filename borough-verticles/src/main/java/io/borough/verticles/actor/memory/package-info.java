/**
 * Bounds the memory of a node's actors in bytes, for all deployments together.
 *
 * <p>Thread: any. Start reading at {@code ActorWeight}; {@code IdleMemory} and {@code ActiveMemory} have the bounds.
 */
package io.borough.verticles.actor.memory;
