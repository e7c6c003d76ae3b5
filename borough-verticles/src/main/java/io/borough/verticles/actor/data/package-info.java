/**
 * What the application's code sees of a call: its caller, and the partition that a turn reads and writes.
 *
 * <p>Thread: the context of the actor or the handler. Start reading at {@code ReadableData} and {@code TurnData}.
 */
package io.borough.verticles.actor.data;
