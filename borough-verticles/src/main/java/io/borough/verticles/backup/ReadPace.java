package io.borough.verticles.backup;

import io.borough.impl.async.Ticker;
import java.io.InterruptedIOException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Limits how fast one thread reads files. Unused time is not saved up. */
final class ReadPace {
  private static final long MAX_SLEEP_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final long bytesPerSecond;
  private final Ticker ticker;
  private long freeAt;

  /** Creates a pace; 0 bytes a second are no limit. */
  ReadPace(long bytesPerSecond, Ticker ticker) {
    this.bytesPerSecond = bytesPerSecond;
    this.ticker = ticker;
    this.freeAt = ticker.nanos();
  }

  /** Returns how many bytes one read should take at most, so that a slow pace is steady. */
  int chunkBytes() {
    return (int) (bytesPerSecond == 0 ? Integer.MAX_VALUE : Math.max(1, Math.min(1 << 20, bytesPerSecond / 10)));
  }

  /** Waits until these bytes are allowed, or the work is cancelled. */
  void take(long bytes, BooleanSupplier cancelled) throws InterruptedIOException {
    if (bytesPerSecond > 0) {
      long now = ticker.nanos();
      long start = now - freeAt > MAX_SLEEP_NANOS ? now : freeAt; // the time of the read itself counts
      freeAt = start + (long) (bytes * (double) TimeUnit.SECONDS.toNanos(1) / bytesPerSecond);
    }
    while (!cancelled.getAsBoolean() && !Thread.currentThread().isInterrupted()) {
      long left = bytesPerSecond == 0 ? 0 : freeAt - ticker.nanos();
      if (left <= 0) {
        return;
      }
      ticker.environment().park(Math.min(left, MAX_SLEEP_NANOS));
    }
    throw new InterruptedIOException("the backup was abandoned");
  }
}
