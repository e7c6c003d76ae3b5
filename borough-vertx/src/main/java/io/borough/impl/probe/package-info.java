/**
 * The points at which the simulation watches a node, and makes its limits small.
 *
 * @see "docs/internals/simulation.md"
 */
package io.borough.impl.probe;
