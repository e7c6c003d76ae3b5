/**
 * The verticle that gives actors their context, and what looks at the state that they declare. The package {@code
 * verticles.actor} runs their turns.
 *
 * <p>Threads: actors run on the context of their {@code ActorVerticle}; any thread may use the other classes.
 */
package io.borough.verticles.handler.actor;
