/**
 * Carries frames over connections of Borough's own.
 *
 * <p>Thread: the messenger's event loop. Start reading at {@code SocketCarrier}.
 */
package io.borough.impl.transport.socket;
