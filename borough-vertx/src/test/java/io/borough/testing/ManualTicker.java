package io.borough.testing;

import io.borough.impl.async.Ticker;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** A ticker that stands still until its test advances it. Thread: any. */
public final class ManualTicker implements Ticker {
  private final AtomicLong nanos;

  /** Creates a ticker that begins at 0. */
  public ManualTicker() {
    this(0);
  }

  /** Creates a ticker that begins at a given time, for example just before it overflows. */
  public ManualTicker(long startNanos) {
    nanos = new AtomicLong(startNanos);
  }

  @Override
  public long nanos() {
    return nanos.get();
  }

  public void advance(Duration time) {
    advanceNanos(time.toNanos());
  }

  public void advanceMs(long ms) {
    advanceNanos(TimeUnit.MILLISECONDS.toNanos(ms));
  }

  public void advanceNanos(long more) {
    nanos.addAndGet(more);
  }
}
