/**
 * Messages between partitions as they are stored, and the calls that list them. Start reading at {@code StoredMessage}.
 *
 * <p>Threads: any.
 */
package io.borough.impl.client.outbox;
