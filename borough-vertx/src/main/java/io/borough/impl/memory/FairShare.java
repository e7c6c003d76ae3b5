package io.borough.impl.memory;

import java.util.HashMap;
import java.util.Map;

/**
 * Counts the bytes that wait for each of any number of processes, which share one capacity. A process is measured
 * against what is still free, not against a fixed part: one process alone may use much of the capacity, each further
 * one that does not read gets less, and a process that reads finds capacity beside them.
 *
 * <p>The count refuses nothing and is no part of the {@link ByteBudget}: its owner asks {@link #exceedsFree} first.
 *
 * <p>Thread: one, its owner's.
 */
public final class FairShare {
  private final long capacityBytes;
  private final Map<String, Long> bytesByProcess = new HashMap<>(); // none is 0, so a process that has left is removed
  private long totalBytes;

  public FairShare(long capacityBytes) {
    this.capacityBytes = capacityBytes;
  }

  /** Counts bytes for a process; a negative number releases bytes that were counted for it. */
  public void add(String process, long bytes) {
    totalBytes += bytes;
    bytesByProcess.merge(process, bytes, (counted, more) -> counted + more == 0 ? null : Long.valueOf(counted + more));
  }

  /**
   * Returns whether a process has more bytes than a multiple of the free capacity.
   *
   * @param neededBytes do not count as free, such as the bytes that the owner is about to add
   */
  public boolean exceedsFree(String process, int multiple, long neededBytes) {
    return bytesOf(process) > multiple * (capacityBytes - totalBytes - neededBytes);
  }

  public long bytesOf(String process) {
    return bytesByProcess.getOrDefault(process, 0L);
  }

  /** Returns the bytes of all processes, which may exceed the capacity. */
  public long totalBytes() {
    return totalBytes;
  }
}
