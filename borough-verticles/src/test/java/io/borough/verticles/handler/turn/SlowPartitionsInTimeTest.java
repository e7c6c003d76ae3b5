package io.borough.verticles.handler.turn;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.LongTest;
import io.borough.testing.NodeTest;

/** The cases of {@link SlowPartitionsTest}, with a bound on the time by which another partition's timer is late. */
@NodeTest
@LongTest
class SlowPartitionsInTimeTest extends SlowPartitionsTest {
  /** The promise is half a second on a machine that does nothing else: {@code -Dborough.lateMs=500}. */
  private static final long LATE_MS = Long.getLong("borough.lateMs", 3_000);

  @Override
  void timerWasLate(long ms) {
    super.timerWasLate(ms);
    assertThat(ms).isLessThan(LATE_MS);
  }
}
