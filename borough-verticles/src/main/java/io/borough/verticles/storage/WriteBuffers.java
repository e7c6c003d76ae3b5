package io.borough.verticles.storage;

import java.util.Collection;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Keeps the write buffers of all stores within one bound, by flushing the largest. RocksDB's own bound flushes only the
 * database that is being written: when idle stores hold the memory, that database writes a file for every entry.
 *
 * <p>Thread: those that apply entries.
 */
final class WriteBuffers {
  /** A buffer holds an entry's keys with their partition's name, links between them, and the applied index. */
  private static final int ENTRY_OVERHEAD_BYTES = 256;
  private static final int CHECKS_PER_BOUND = 64;

  private final Collection<RocksStore> stores;
  private final long maxBytes;
  private final long checkBytes;
  private final AtomicLong unchecked = new AtomicLong();

  /**
   * Creates the bound.
   *
   * @param stores the open stores; the collection changes as they open and close
   * @param totalBytes for all buffers; a quarter of it is left for those that are being flushed
   */
  WriteBuffers(Collection<RocksStore> stores, long totalBytes) {
    this.stores = stores;
    this.maxBytes = totalBytes / 4 * 3;
    this.checkBytes = totalBytes / CHECKS_PER_BOUND;
  }

  /** Counts an applied entry. Begins a flush when the buffers are too large, and does not wait for it. */
  void applied(int entryBytes) {
    if (unchecked.addAndGet(entryBytes + ENTRY_OVERHEAD_BYTES) >= checkBytes && unchecked.getAndSet(0) >= checkBytes) {
      flushLargest();
    }
  }

  private void flushLargest() {
    RocksStore largest = null;
    long largestBytes = 0;
    long total = 0;
    for (RocksStore store : stores) {
      long bytes = store.bufferedBytes();
      total += bytes;
      if (bytes > largestBytes) {
        largest = store;
        largestBytes = bytes;
      }
    }
    if (total > maxBytes) {
      largest.beginFlush();
    }
  }
}
