package io.borough.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.borough.testing.RunningTime.Wake;
import java.time.Duration;
import org.junit.jupiter.api.Test;

@UnitTest
class RunningTimeTest {
  private static final long MS = 1_000_000;

  @Test
  void aStallCountsAsAMomentAndOtherTimeInFull() {
    Wake before = new Wake(0, 0).next(20 * MS);
    Wake after = before.next(9_000 * MS);
    assertThat(before.runningNanos()).isEqualTo(20 * MS);
    assertThat(after.runningNanos()).isEqualTo(80 * MS);
    assertThat(after.next(9_020 * MS).runningNanos()).isEqualTo(100 * MS);
  }

  @Test
  void anAdjustableTickerRunsUntilItIsFrozenAndThenOnlyAdvances() {
    AdjustableTicker ticker = new AdjustableTicker();
    long begun = ticker.nanos();
    await().until(() -> ticker.nanos() - begun > 100 * MS); // longer than one gap counts
    long frozen = ticker.freeze().nanos();
    ticker.advance(Duration.ofMillis(7));
    assertThat(ticker.nanos() - frozen).isEqualTo(7 * MS);
  }
}
