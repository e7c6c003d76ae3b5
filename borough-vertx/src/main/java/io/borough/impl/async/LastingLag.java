package io.borough.impl.async;

import java.util.concurrent.TimeUnit;

/**
 * Tells a lag that needs an operator from one that passes by itself. After an outage or a stall the oldest work is
 * hours late, and is done a second later. So a lag counts only when every measurement of {@link #LASTING_MS} has
 * reached a threshold.
 *
 * <p>Thread: one notes the measurements; any may read.
 */
public final class LastingLag {
  /** 60 s: the age at which due work is late. Elections and the usual bursts delay work by far less. */
  public static final long LATE_MS = 60_000;
  /** 30 s: longer than a node's start, and than three measurements of the voters' clocks. */
  public static final long LASTING_MS = 30_000;

  private final long thresholdMs;
  private boolean reached; // by the last measurement
  private long sinceNanos; // the first of the measurements that have reached the threshold without a gap
  private volatile long lastMs;
  private volatile long lastingMs;

  /** Creates the lag of work, which is late at {@link #LATE_MS}. */
  public LastingLag() {
    this(LATE_MS);
  }

  /** Creates a lag that counts when it is at least this far from 0, in either direction. */
  public LastingLag(long thresholdMs) {
    this.thresholdMs = thresholdMs;
  }

  /** Takes a measurement, with its time by the node's ticker. */
  public void note(long lagMs, long nowNanos) {
    if (!reached) {
      sinceNanos = nowNanos;
    }
    reached = Math.abs(lagMs) >= thresholdMs;
    lastMs = lagMs;
    lastingMs = reached && nowNanos - sinceNanos >= TimeUnit.MILLISECONDS.toNanos(LASTING_MS) ? lagMs : 0;
  }

  /** Returns the last measurement. */
  public long lastMs() {
    return lastMs;
  }

  /** Returns the last measurement if the lag has lasted, and otherwise 0. */
  public long lastingMs() {
    return lastingMs;
  }
}
