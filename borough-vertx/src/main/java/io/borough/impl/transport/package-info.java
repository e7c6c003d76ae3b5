/**
 * Messages between nodes and between the services of one node.
 *
 * <p>{@link io.borough.impl.transport.Messenger} may be called from any thread. Between two nodes, the messages of one
 * tick are sent as one frame for each {@code Lane}. A {@link io.borough.impl.transport.frame.Carrier} takes the frames
 * there: {@link io.borough.impl.transport.bus.BusCarrier} over the clustered event bus, or
 * {@link io.borough.impl.transport.socket.SocketCarrier} over connections of its own. Within a node the message objects
 * are passed on as they are. {@link io.borough.impl.transport.MessageType} numbers all messages, also those of
 * features.
 */
package io.borough.impl.transport;
