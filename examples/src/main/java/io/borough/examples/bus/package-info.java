/**
 * Serves a service at an exposed address of the event bus, where any verticle calls it without Borough's API.
 *
 * <p>Threads: the caller's event loop. Start reading at {@link io.borough.examples.bus.Meters}.
 */
package io.borough.examples.bus;
