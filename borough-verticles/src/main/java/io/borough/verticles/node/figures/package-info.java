/**
 * Gathers a node's gauges, and answers the gateways that ask for its figures.
 *
 * <p>Threads: any may read a gauge; {@code StatusVerticle} has an event loop.
 */
package io.borough.verticles.node.figures;
