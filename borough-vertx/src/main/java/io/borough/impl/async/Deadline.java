package io.borough.impl.async;

import java.util.concurrent.TimeUnit;

/**
 * The moment by which a call ends, whatever the number of its steps.
 *
 * @param nanos as {@link System#nanoTime}
 */
public record Deadline(long nanos) {
  /** Returns the deadline of a call that begins now. */
  public static Deadline after(long timeoutMs) {
    return new Deadline(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs));
  }

  /** Returns the whole milliseconds that are left, or 0. */
  public long remainingMs() {
    return Math.max(0, TimeUnit.NANOSECONDS.toMillis(nanos - System.nanoTime()));
  }

  public boolean hasPassed() {
    return remainingMs() == 0;
  }
}
