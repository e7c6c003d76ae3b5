/**
 * The application's event bus as a way to partitions: exposed addresses and senders.
 *
 * <p>Start with {@code NodeBus}. An {@code Endpoint} takes the messages of an address, its {@code ExposedDialect}
 * turns them into requests, and its {@code SendQueue} paces those that want no reply. Partitions share an address's
 * open sends by its {@code SendWindow}, and the node's bytes by {@code SendMemory}. All endpoints of a Vert.x run on
 * the context of its {@code SharedConsumers}.
 */
package io.borough.impl.client.bus;
