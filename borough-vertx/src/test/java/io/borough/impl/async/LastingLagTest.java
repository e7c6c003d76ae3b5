package io.borough.impl.async;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import org.junit.jupiter.api.Test;

@UnitTest
class LastingLagTest {
  private static final long SECOND = 1_000_000_000;

  private final LastingLag lag = new LastingLag();

  @Test
  void aLagCountsFromHalfAMinuteAtItsThresholdUntilItFallsBelow() {
    lag.note(60_000, 0);
    lag.note(90_000, 29 * SECOND);
    assertThat(lag.lastMs()).isEqualTo(90_000);
    assertThat(lag.lastingMs()).isZero();

    lag.note(60_000, 30 * SECOND);
    assertThat(lag.lastingMs()).isEqualTo(60_000);

    lag.note(59_999, 31 * SECOND);
    assertThat(lag.lastingMs()).isZero();
    lag.note(60_000, 32 * SECOND);
    assertThat(lag.lastingMs()).isZero();
  }

  @Test
  void theFirstMeasurementAfterAStallOfAnyLengthDoesNotCount() {
    lag.note(0, 0);
    lag.note(3_600_000, 3_600 * SECOND);

    assertThat(lag.lastingMs()).isZero();
  }
}
