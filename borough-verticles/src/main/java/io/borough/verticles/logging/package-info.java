/**
 * The logger of a data node's classes, {@link io.borough.verticles.logging.EscapingLogger}, and the levels of its
 * libraries' loggers, {@link io.borough.verticles.logging.LibraryLogs}.
 *
 * <p>Threads: any. All verticle packages may use this package.
 */
package io.borough.verticles.logging;
