package io.borough.verticles.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** One thread on four processors is read every five seconds. */
@UnitTest
class ThreadSharesTest {
  private static final long THREAD = 7;
  private static final long PERCENT_NANOS = 50_000_000; // of five seconds

  private long nowNanos = -1_000; // a ticker begins anywhere
  private ProcessorTimes times = new ProcessorTimes(4, 0, 0, Map.of(THREAD, 123_000_000_000L));
  private ThreadShares shares = ThreadShares.NONE.after(nowNanos, times);

  /** Lets periods pass with these percentages of one processor, and returns whether the thread is then the limit. */
  private boolean limitsAfter(int periods, int thread, int process, int idle) {
    for (int i = 0; i < periods; i++) {
      nowNanos += 100 * PERCENT_NANOS;
      times = new ProcessorTimes(4, times.processNanos() + process * PERCENT_NANOS,
          times.idleNanos() + idle * PERCENT_NANOS,
          Map.of(THREAD, times.threadNanos().get(THREAD) + thread * PERCENT_NANOS));
      shares = shares.after(nowNanos, times);
    }
    return shares.limits(THREAD);
  }

  @Test
  void aBusyThreadIsTheLimitAfterHalfAMinuteWithoutAGap() {
    assertThat(shares.percentOf(THREAD)).isZero();
    assertThat(limitsAfter(5, 85, 150, 50)).isFalse();
    assertThat(limitsAfter(1, 85, 150, 50)).isTrue();
    assertThat(shares.percentOf(THREAD)).isEqualTo(85);

    assertThat(limitsAfter(1, 84, 150, 250)).isFalse();
    assertThat(limitsAfter(5, 100, 150, 250)).isFalse();
  }

  @Test
  void noThreadIsTheLimitWhileOtherProcessesFillTheMachine() {
    assertThat(limitsAfter(10, 100, 150, 49)).isFalse();
    assertThat(shares.percentOf(THREAD)).isEqualTo(100);
  }

  @Test
  void noThreadIsTheLimitOfAFullContainerOnAnIdleMachine() {
    assertThat(limitsAfter(10, 100, 351, 6_000)).isFalse();
  }

  @Test
  void theProcessAloneDecidesWhereTheSystemTellsNoIdleTime() {
    assertThat(limitsAfter(6, 100, 350, 0)).isTrue();
  }

  @Test
  void aThreadThatHasEndedIsForgotten() {
    assertThat(limitsAfter(6, 100, 150, 250)).isTrue();

    assertThat(shares.after(nowNanos + 1, new ProcessorTimes(4, 0, 0, Map.of())).limits(THREAD)).isFalse();
  }

  @Test
  void aReadingOfTheSystemHasTheThreadsThatLive() {
    long own = Thread.currentThread().threadId();

    ProcessorTimes read = ProcessorTimes.read(Set.of(own, Long.MAX_VALUE));

    assertThat(read.threadNanos()).containsOnlyKeys(own);
    assertThat(read.threadNanos().get(own)).isPositive();
    assertThat(read.processNanos()).isPositive();
  }
}
