/**
 * The durable tasks in a store: their layout, the applier of their changes, their queries, and their check in a stopped
 * store. Start reading at {@code TaskLayout}.
 *
 * <p>Threads: the thread that applies entries changes the records, and the storage's workers read them.
 */
package io.borough.verticles.storage.task;
