package io.borough.verticles.raft;

/**
 * Decides when a replica takes its next snapshot, after which Ratis drops the log before it. Entries count besides
 * bytes, because Ratis keeps some 170 bytes in memory for each entry of the log, however small the entry is.
 *
 * <p>Thread: under the state machine's lock.
 */
final class SnapshotSchedule {
  /** So the entries since a snapshot take about a fiftieth of the heap. */
  private static final int HEAP_BYTES_PER_ENTRY = 8_192;

  private final long maxBytes;
  private final long maxEntries;
  private long bytes;
  private long entries;

  SnapshotSchedule(long maxBytes, long heapBytes) {
    this.maxBytes = maxBytes;
    this.maxEntries = heapBytes / HEAP_BYTES_PER_ENTRY;
  }

  /** Counts an applied entry; returns whether a snapshot is due. */
  boolean add(int entryBytes) {
    bytes += entryBytes;
    entries++;
    return bytes >= maxBytes || entries >= maxEntries;
  }

  /** Begins to count anew. */
  void reset() {
    bytes = 0;
    entries = 0;
  }
}
