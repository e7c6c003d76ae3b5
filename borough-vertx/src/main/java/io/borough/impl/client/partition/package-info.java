/**
 * The API of one partition: entries, batches, transactions, blobs, timers, tasks and the outbox.
 *
 * <p>Start reading at {@code PartitionClient}. Thread: any; futures complete on the caller's context.
 */
package io.borough.impl.client.partition;
