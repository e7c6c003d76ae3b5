/**
 * The points at which the simulation watches a node, and makes its limits small.
 *
 * <p>Threads: any. Only the thread of a simulated run has an observer.
 *
 * @see "docs/internals/simulation.md"
 */
package io.borough.impl.probe;
