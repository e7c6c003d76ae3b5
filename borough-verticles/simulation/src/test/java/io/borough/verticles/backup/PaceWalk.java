package io.borough.verticles.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.borough.impl.async.Environment;
import io.borough.impl.async.Ticker;
import java.util.random.RandomGenerator;

/**
 * Checks the pace of uploads, which simulated nodes turn off: reads take as long as their bytes may, and an idle time
 * earns no burst.
 */
public final class PaceWalk implements Ticker, Environment {
  private static final long MS = 1_000_000;

  private long nanos;

  /** Reads random chunks at a random pace. */
  public void run(RandomGenerator random) {
    int bytesPerMs = 1 << random.nextInt(6);
    ReadPace pace = new ReadPace(1_000L * bytesPerMs, this);
    assertThat(pace.chunkBytes()).as("the bytes of 100 ms").isEqualTo(100 * bytesPerMs);
    for (int step = 0; step < 100; step++) {
      long earnedMs = random.nextInt(300);
      long dueMs = random.nextInt(100, 400);
      nanos += earnedMs * MS;
      long endNanos = nanos + (dueMs - (earnedMs > 100 ? 0 : earnedMs)) * MS;
      assertThatCode(() -> pace.take(dueMs * bytesPerMs, () -> false)).doesNotThrowAnyException();
      assertThat(nanos).as("the end of a read").isEqualTo(endNanos);
    }
    long cancelNanos = nanos + 1;
    assertThatIOException().isThrownBy(() -> pace.take(1 << 20, () -> nanos >= cancelNanos));
    assertThat(nanos - cancelNanos).as("the time to notice a cancellation").isLessThan(100 * MS);
  }

  @Override
  public long nanos() {
    return nanos;
  }

  @Override
  public Environment environment() {
    return this;
  }

  @Override
  public void park(long forNanos) {
    nanos += forNanos;
  }
}
