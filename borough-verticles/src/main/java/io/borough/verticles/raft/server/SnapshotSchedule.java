package io.borough.verticles.raft.server;

import io.borough.impl.memory.MemoryPlan;

/**
 * Decides when a replica takes its next snapshot, after which Ratis drops the log before it. Entries count besides
 * bytes, because Ratis keeps some 170 bytes in memory for each entry of the log, however small the entry is.
 *
 * <p>Thread: under the state machine's lock.
 */
final class SnapshotSchedule {
  private static final long MIN_FREED_BYTES = 512 * 1024;
  /** A snapshot is taken for the sake of the disk when it frees this part of the store's size. */
  private static final int FREED_SHARE = 16;

  private final long maxBytes;
  private final long maxEntries;
  private long bytes;
  private long entries;

  SnapshotSchedule(long maxBytes, long heapBytes) {
    this.maxBytes = maxBytes;
    this.maxEntries = new MemoryPlan(heapBytes).entriesBetweenSnapshots();
  }

  /** Counts an applied entry; returns whether a snapshot is due. */
  boolean add(int entryBytes) {
    bytes += entryBytes;
    entries++;
    return bytes >= maxBytes || entries >= maxEntries;
  }

  /**
   * Returns whether a snapshot that is not due by its entries frees enough of the disk to be taken.
   *
   * @param freedBytes of the log, and of the tables that only the last snapshot has
   * @param urgent whether a disk is full, so that smaller gains count
   */
  static boolean freesEnough(long freedBytes, long storeBytes, boolean urgent) {
    return freedBytes >= Math.max(MIN_FREED_BYTES, urgent ? 0 : storeBytes / FREED_SHARE);
  }

  /** Restarts the count. */
  void reset() {
    bytes = 0;
    entries = 0;
  }
}
