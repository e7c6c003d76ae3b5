/**
 * Runs of a whole cluster on one thread and on virtual time, which their seeds repeat exactly. Start reading at
 * {@code Simulation}. The random runs are in the module {@code borough-simulation}.
 *
 * @see "docs/internals/simulation.md"
 */
package io.borough.verticles.simulation;
