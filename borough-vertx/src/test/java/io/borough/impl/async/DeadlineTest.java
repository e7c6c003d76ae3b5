package io.borough.impl.async;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.ManualTicker;
import io.borough.testing.UnitTest;
import org.junit.jupiter.api.Test;

@UnitTest
class DeadlineTest {
  @Test
  void aDeadlinePassesByItsTickerAlsoWhenTheTickerOverflows() {
    ManualTicker ticker = new ManualTicker(Long.MAX_VALUE - 5);
    Deadline deadline = Deadline.after(ticker, 100);
    assertThat(deadline.remainingMs()).isEqualTo(100);
    ticker.advanceMs(99);
    assertThat(deadline.hasPassed()).isFalse();
    ticker.advanceMs(2);
    assertThat(deadline.hasPassed()).isTrue();
    assertThat(deadline.remainingMs()).isZero();
  }
}
