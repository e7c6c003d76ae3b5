/**
 * Measures a cluster with a closed-loop load generator in one driver, and the resource usage of the nodes.
 *
 * <p>Start with {@link io.borough.verticles.bench.Bench}. The package {@code comparison} measures beside plain Vert.x.
 *
 * <p>Threads: the command's thread blocks until a run has ended, and the load runs on the driver's event loop.
 */
package io.borough.verticles.bench;
