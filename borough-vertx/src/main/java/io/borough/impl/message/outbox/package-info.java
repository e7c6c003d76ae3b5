/**
 * The messages of the outboxes of partitions: those that deliver, and those that list.
 *
 * <p>Threads: any.
 */
package io.borough.impl.message.outbox;
