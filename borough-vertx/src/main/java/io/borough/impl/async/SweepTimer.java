package io.borough.impl.async;

import java.util.function.BooleanSupplier;

/**
 * Repeats a sweep, such as that of deadlines, for as long as something waits. It has no timer otherwise.
 *
 * <p>Thread: the scheduler's.
 */
public final class SweepTimer {
  private final Scheduler scheduler;
  private final long periodMs;
  private final BooleanSupplier isIdle;
  private final Runnable sweep;
  private boolean isSet;

  /** Creates a timer that is not set. Its owner calls {@link #watch} whenever {@code isIdle} may have become false. */
  public SweepTimer(Scheduler scheduler, long periodMs, BooleanSupplier isIdle, Runnable sweep) {
    this.scheduler = scheduler;
    this.periodMs = periodMs;
    this.isIdle = isIdle;
    this.sweep = sweep;
  }

  /** Sets the timer if something waits and the timer is not set. */
  public void watch() {
    if (!isSet && !isIdle.getAsBoolean()) {
      isSet = true;
      scheduler.after(periodMs, this::fire);
    }
  }

  private void fire() {
    isSet = false;
    try {
      sweep.run();
    } finally {
      watch();
    }
  }
}
