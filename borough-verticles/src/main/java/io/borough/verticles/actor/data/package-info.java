/**
 * What an actor sees of a call: the partition that a turn reads and writes. Its caller and its deadline are in
 * {@code admission.ReceivedCall}.
 *
 * <p>Thread: the context of the actor. Start reading at {@code ReadableData} and its subclasses.
 */
package io.borough.verticles.actor.data;
