package io.borough.verticles.storage.outbox;

import io.borough.verticles.storage.batch.ExpiryIndex;
import io.borough.verticles.storage.query.ReadableStore;

/** What the queries of messages read of a store's memory. Thread: any. */
public interface OutboxStore extends ReadableStore {
  FloorApplier floors();

  /** Returns the delayed messages by the time at which they are due. */
  ExpiryIndex delayedMessages();

  /**
   * Returns whether the write of a message's turn is likely to be refused now. The log's clock cannot tell, because it
   * stands still in an idle shard.
   */
  boolean holdsMessages();
}
