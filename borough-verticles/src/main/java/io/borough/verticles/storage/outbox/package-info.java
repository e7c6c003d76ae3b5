/**
 * The messages between partitions in a store: their layout, the appliers of their changes, their queries, and their
 * check in a stopped store. Start reading at {@code OutboxLayout}.
 *
 * <p>Threads: the thread that applies entries changes the records, and the storage's workers read them.
 */
package io.borough.verticles.storage.outbox;
