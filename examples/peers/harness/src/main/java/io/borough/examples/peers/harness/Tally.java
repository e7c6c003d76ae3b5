package io.borough.examples.peers.harness;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.AtomicHistogram;

/** Collects the outcomes of one run. Times are those of {@link System#nanoTime}. Thread: any. */
final class Tally {
  /** How long a run waits for its last replies. */
  static final long LATE_SECONDS = 30;

  private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(Result.WINDOW_SECONDS);
  private static final long MINUTE_SECONDS = 60;
  private static final long HIGHEST_NANOS = TimeUnit.MINUTES.toNanos(2);
  private static final int DIGITS = 3;

  private final double seconds;
  private final long begins;
  private final long ends;
  private final AtomicHistogram nanos = new AtomicHistogram(HIGHEST_NANOS, DIGITS);
  private final LongAdder operations = new LongAdder();
  private final LongAdder first = new LongAdder();
  private final LongAdder last = new LongAdder();
  private final LongAdder minute = new LongAdder();
  private final Errors errors = new Errors();

  Tally(long begins, double seconds) {
    this.seconds = seconds;
    this.begins = begins;
    this.ends = begins + (long) (seconds * TimeUnit.SECONDS.toNanos(1));
  }

  boolean isOver(long now) {
    return now - ends >= 0;
  }

  /** Records a success. One after the end counts for the latencies, whose tail it may be, and not for the rates. */
  void succeeded(long begun, long now) {
    nanos.recordValue(Math.min(HIGHEST_NANOS, now - begun));
    if (isOver(now)) {
      return;
    }
    operations.increment();
    if (now - begins < WINDOW_NANOS) {
      first.increment();
    }
    if (now - begins < TimeUnit.SECONDS.toNanos(MINUTE_SECONDS)) {
      minute.increment();
    }
    if (ends - now <= WINDOW_NANOS) {
      last.increment();
    }
  }

  Errors errors() {
    return errors;
  }

  Result result() {
    return new Result(operations.sum(), seconds, perSecond(first), perSecond(last),
        minute.sum() / Math.min(seconds, MINUTE_SECONDS), percentileMs(50), percentileMs(99), percentileMs(99.9),
        errors.counts());
  }

  private double perSecond(LongAdder window) {
    return window.sum() / Math.min(seconds, Result.WINDOW_SECONDS);
  }

  private double percentileMs(double percentile) {
    return nanos.getValueAtPercentile(percentile) / 1e6;
  }
}
