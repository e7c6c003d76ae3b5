package io.borough.verticles.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import org.junit.jupiter.api.Test;

/** Which requests are refused, by the pace of their queue. */
@UnitTest
class LatenessTest {
  private static final long MS = 1_000_000;

  private final QueuePace pace = new QueuePace();
  private long nowNanos = Long.MAX_VALUE - 500 * MS; // overflows in each test

  private void begin(int calls, long gapMs) {
    for (int i = 0; i < calls; i++) {
      nowNanos += gapMs * MS;
      pace.begun(1_000, nowNanos);
    }
  }

  @Test
  void aRequestIsRefusedIfItsWaitAndItsCallTakeOverFourFifthsOfItsTime() {
    assertThat(Lateness.refusesArrival(3_900, 100, 5_000)).isFalse();
    assertThat(Lateness.refusesArrival(3_901, 100, 5_000)).isTrue();
  }

  @Test
  void longPollsOfOthersRefuseNoRequestThatWaitsLittle() {
    assertThat(Lateness.refusesArrival(0, 60_000, 1)).isFalse();
    assertThat(Lateness.refusesArrival(1_000, 60_000, 5_000)).isFalse();
    assertThat(Lateness.refusesBegin(60_000, 2_500, 2_500)).isFalse();
    assertThat(Lateness.refusesBegin(60_000, 2_501, 2_499)).isTrue();
  }

  @Test
  void aCallBeginsOnlyWithTheTimeThatItNeeds() {
    assertThat(Lateness.refusesBegin(100, 4_900, 100)).isFalse();
    assertThat(Lateness.refusesBegin(100, 4_901, 99)).isTrue();
  }

  @Test
  void aWaitIsEstimatedOnlyWhenTheQueueHasStoodForASecond() {
    begin(200, 5);
    assertThat(pace.waitNanos(1_000)).isZero();
    begin(1, 5);
    assertThat(pace.waitNanos(1_000)).isEqualTo(5_000 * MS);
  }

  @Test
  void slowFirstCallsAndStallsDoNotRaiseTheEstimate() {
    begin(3, 800);
    begin(300, 5);
    assertThat(pace.waitNanos(100)).isEqualTo(500 * MS);
    begin(2, 10_000);
    assertThat(pace.waitNanos(100)).isEqualTo(500 * MS);
  }

  @Test
  void callsOfMixedCostsCountWithTheirMean() {
    for (int i = 0; i < 50; i++) {
      begin(9, 0);
      begin(1, 50);
    }
    assertThat(pace.waitNanos(100)).isEqualTo(500 * MS);
  }

  @Test
  void oneQuickPeriodOrAnEmptyQueueEndsAHighEstimate() {
    begin(5, 1_000);
    assertThat(pace.waitNanos(10)).isEqualTo(10_000 * MS);
    begin(250, 1);
    assertThat(pace.waitNanos(10)).isEqualTo(10 * MS);
    pace.begun(0, nowNanos);
    begin(2, 1_000);
    assertThat(pace.waitNanos(10)).isZero();
  }
}
