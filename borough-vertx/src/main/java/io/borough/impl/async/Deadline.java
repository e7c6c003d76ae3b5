package io.borough.impl.async;

import java.util.concurrent.TimeUnit;

/**
 * The moment by which a call ends, whatever the number of its steps.
 *
 * @param nanos by the ticker
 */
public record Deadline(Ticker ticker, long nanos) {
  /** Returns the deadline of a call that begins now. */
  public static Deadline after(Ticker ticker, long timeoutMs) {
    return new Deadline(ticker, ticker.nanos() + TimeUnit.MILLISECONDS.toNanos(timeoutMs));
  }

  /** Returns the whole milliseconds that are left, or 0. */
  public long remainingMs() {
    return Math.max(0, TimeUnit.NANOSECONDS.toMillis(nanos - ticker.nanos()));
  }

  public boolean hasPassed() {
    return remainingMs() == 0;
  }
}
