package io.borough.impl.async;

import java.util.concurrent.TimeUnit;

/**
 * A delay that doubles with each retry, up to a maximum. The caller counts the retries and adds the jitter it needs.
 *
 * @param firstMs the delay before the first retry, 1 or more
 * @param maxMs the longest delay, not below {@code firstMs}
 */
public record Backoff(long firstMs, long maxMs) {
  /** Checks the bounds. */
  public Backoff {
    if (firstMs < 1 || maxMs < firstMs) {
      throw new IllegalArgumentException("a back-off from " + firstMs + " ms to " + maxMs + " ms");
    }
  }

  /**
   * Returns the delay before a retry, in milliseconds.
   *
   * @param retries how many retries came before this one; a count that has overflowed gives the longest delay
   */
  public long delayMs(int retries) {
    boolean overflows = retries < 0 || retries >= Long.numberOfLeadingZeros(firstMs);
    return overflows ? maxMs : Math.min(maxMs, firstMs << retries);
  }

  /** Returns {@link #delayMs} in nanoseconds. */
  public long delayNanos(int retries) {
    return TimeUnit.MILLISECONDS.toNanos(delayMs(retries));
  }

  /** Returns the longest delay in nanoseconds. */
  public long maxNanos() {
    return TimeUnit.MILLISECONDS.toNanos(maxMs);
  }
}
