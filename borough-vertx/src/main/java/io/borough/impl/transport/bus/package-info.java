/**
 * Carries frames over the Vert.x event bus.
 *
 * <p>Thread: the messenger's event loop. Start reading at {@code BusCarrier}.
 */
package io.borough.impl.transport.bus;
