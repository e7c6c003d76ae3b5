/**
 * What the appliers of an entry share: the batch of its changes, the journals of short-lived records, the indexes by
 * time, and the clearing of ranges. Start reading at {@code RawWriteBatch}.
 *
 * <p>Thread: the one that holds the store's monitor, except where a class says otherwise.
 */
package io.borough.verticles.storage.batch;
