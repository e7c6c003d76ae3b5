/**
 * The requests and due timers that wait for actors: their order, their slots and the memory of their replies.
 *
 * <p>Thread: the runner's context, except where a class says otherwise. Start reading at {@code TurnRequest} and {@code
 * RequestQueue}.
 */
package io.borough.verticles.actor.queue;
