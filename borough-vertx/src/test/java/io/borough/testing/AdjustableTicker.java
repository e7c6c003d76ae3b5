package io.borough.testing;

import io.borough.impl.async.Ticker;
import java.time.Duration;

/** A ticker that follows the {@link RunningTime} until its test freezes it, and that the test can advance. */
public final class AdjustableTicker implements Ticker {
  private Long frozenNanos; // null while the time runs; guarded by this, as is the other field
  private long advancedNanos;

  @Override
  public synchronized long nanos() {
    return (frozenNanos == null ? RunningTime.nanos() : frozenNanos) + advancedNanos;
  }

  /** Stops the time, so that no deadline passes until the test advances it. */
  public synchronized AdjustableTicker freeze() {
    frozenNanos = nanos() - advancedNanos;
    return this;
  }

  public synchronized void advance(Duration time) {
    advancedNanos += time.toNanos();
  }
}
