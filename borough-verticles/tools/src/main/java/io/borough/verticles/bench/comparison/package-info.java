/**
 * Measures Borough's requests, streams and blobs beside those of plain Vert.x, between the same two processes.
 *
 * <p>Start with {@link io.borough.verticles.bench.comparison.Comparison}.
 *
 * <p>Threads: the command's thread blocks until a run has ended, and the operations run on the driver's event loop.
 */
package io.borough.verticles.bench.comparison;
