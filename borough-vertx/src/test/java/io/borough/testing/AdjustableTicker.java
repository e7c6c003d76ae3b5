package io.borough.testing;

import io.borough.impl.async.Ticker;
import java.time.Duration;

/** A ticker that follows the {@link RunningTime} until its test freezes it, and that the test can advance. */
public final class AdjustableTicker implements Ticker {
  private Long frozenNanos; // null while the time runs; guarded by this, as are the other fields
  private long advancedNanos;
  private Ticker running = RunningTime.TICKER;

  @Override
  public synchronized long nanos() {
    return (frozenNanos == null ? running.nanos() : frozenNanos) + advancedNanos;
  }

  /** Stops the time, so that no deadline passes until the test advances it. */
  public synchronized AdjustableTicker freeze() {
    frozenNanos = nanos() - advancedNanos;
    return this;
  }

  /** Counts the stalls of the process from now on, as the timers of Vert.x do. */
  public synchronized void countStalls() {
    long offsetNanos = running.nanos() - System.nanoTime();
    running = () -> System.nanoTime() + offsetNanos;
  }

  public synchronized void advance(Duration time) {
    advancedNanos += time.toNanos();
  }
}
