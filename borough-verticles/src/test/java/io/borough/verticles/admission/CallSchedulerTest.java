package io.borough.verticles.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.ManualTicker;
import io.borough.testing.UnitTest;
import org.junit.jupiter.api.Test;

@UnitTest
class CallSchedulerTest {
  private static final long MS = 1_000_000;

  private final ManualTicker ticker = new ManualTicker();
  private final CallScheduler scheduler = new CallScheduler(null, ticker, 1_024); // no call begins

  /** Returns whether a request is refused that has waited for its context, and would wait for the line. */
  private boolean refuses(long timeoutMs, long lagMs, long waitMs) {
    return scheduler.refusalOfArrival(waitMs * MS, ticker.nanos() - lagMs * MS, (timeoutMs - lagMs) * MS) != null;
  }

  @Test
  void anOverloadThatALaggingContextBeginsHoldsForAllRequestsOfItsTimeout() {
    assertThat(refuses(5_000, 600, 4_500)).isTrue();
    assertThat(refuses(5_000, 0, 4_500)).isTrue();
    assertThat(refuses(6_000, 1_000, 4_500)).isFalse();
  }

  @Test
  void refusalsOnALaggingContextProlongTheOverloadOfTheirTimeout() {
    assertThat(refuses(5_000, 0, 5_100)).isTrue();
    for (int second = 0; second < 10; second++) {
      ticker.advanceMs(1_000);
      assertThat(refuses(5_000, 600, 4_000)).isTrue();
    }
  }
}
