package io.borough.verticles.storage.query;

import io.borough.verticles.statemachine.ShardStore;
import io.borough.verticles.storage.format.JournalLayout;
import io.borough.verticles.storage.rocks.GuardedRocksDb;
import java.util.function.Function;

/** What a query reads of a shard's store. Thread: any that may block on the disk. */
public interface ReadableStore extends ShardStore {
  /** Reads the current database. If an install replaces it meanwhile, reads the new one. */
  <T> T onCurrent(Function<GuardedRocksDb, T> reading);

  /**
   * Lets reads of the database find what the applied entries have done to outboxes or tasks. Not to be called within
   * {@link #onCurrent}: a close holds this store's monitor while it waits for that read.
   */
  void settle(JournalLayout... journals);

  /** Settles a journal, and returns a revision up to which later reads of the database find the journal's records. */
  long settledRevision(JournalLayout journal);

  /**
   * Checks that the shard holds a partition. To be called after a read: if the partition has left the shard before the
   * read, the shard's arc shows it by then.
   *
   * @param stored a stored key of the partition, or its prefix
   * @throws io.borough.error.UnavailableException {@code PARTITION_MOVED}
   */
  void ensureHeld(byte[] stored);
}
