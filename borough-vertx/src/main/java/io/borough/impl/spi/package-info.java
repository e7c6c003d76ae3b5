/**
 * The contract between the API's classes and a node, beyond the public interfaces: what a node's turns also implement,
 * and the forms in which the API passes functions, rows and named timers to a node. Logic that both only share has
 * packages of its own. No release pins these types, and no signature of the API names them.
 *
 * <p>Threads: the actor's context for the interfaces of turns, and otherwise any.
 */
package io.borough.impl.spi;
