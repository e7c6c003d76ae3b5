/**
 * Finds the application's code that holds a thread for long, and tells whether the node can still run turns.
 *
 * <p>Threads: the watchdog's. Start reading at {@code StallWatch}.
 */
package io.borough.verticles.node.stalls;
