/**
 * The applications that run on a simulated cluster, each with its invariants. They use the public API, and run on the
 * simulation's one thread. Start reading at {@link io.borough.verticles.simulation.workload.Workload}.
 */
package io.borough.verticles.simulation.workload;
