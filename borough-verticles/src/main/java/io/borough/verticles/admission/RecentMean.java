package io.borough.verticles.admission;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * An optimistic mean of durations: the least of the means of the last four periods. Requests are refused by it, so it
 * must not follow a stall, an election or slow first calls. These spoil one period or two, and a single quick period
 * outweighs them.
 *
 * <p>A period ends with the first duration that is added 250 ms or more after its start. Thread: its owner's.
 */
final class RecentMean {
  static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  static final int PERIODS = 4;

  private final long[] means = new long[PERIODS]; // 0 for a period that has not ended yet
  private long periods;
  private long startNanos;
  private long sumNanos;
  private long count;
  private long leastNanos;

  RecentMean(long nowNanos) {
    this.startNanos = nowNanos;
  }

  void add(long nanos, long nowNanos) {
    sumNanos += nanos;
    count++;
    if (nowNanos - startNanos >= PERIOD_NANOS) {
      means[(int) (periods++ % PERIODS)] = sumNanos / count;
      leastNanos = Arrays.stream(means).min().orElseThrow();
      startNanos = nowNanos;
      sumNanos = 0;
      count = 0;
    }
  }

  /** Returns the mean, which is 0 until four periods have ended. */
  long nanos() {
    return leastNanos;
  }
}
