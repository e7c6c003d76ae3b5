/**
 * The logger of a data node's classes, {@link io.borough.verticles.logging.EscapingLogger}.
 *
 * <p>Threads: any. All verticle packages may use this package.
 */
package io.borough.verticles.logging;
