/**
 * The metrics of a node, and the registries in which they appear.
 *
 * <p>Thread: any. Start reading at {@code NodeMeters}.
 */
package io.borough.verticles.metrics;
