/**
 * The API of one partition. Its entries and timers are served here; batches and transactions are in
 * {@code client.write}, and the other parts in {@code client.blob}, {@code client.task} and {@code client.outbox}.
 *
 * <p>Start reading at {@code PartitionClient}. Thread: any; futures complete on the caller's context.
 */
package io.borough.impl.client.partition;
