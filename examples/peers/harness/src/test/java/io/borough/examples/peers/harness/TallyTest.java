package io.borough.examples.peers.harness;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class TallyTest {
  private static final long SECOND = 1_000_000_000;
  private static final long BEGINS = Long.MAX_VALUE - 30 * SECOND; // the clock may overflow

  @Test
  void aRunThatSlowsDownShowsItInItsFirstAndLastSeconds() {
    Tally tally = new Tally(BEGINS, 60);
    for (int second = 0; second < 60; second++) {
      for (int i = 0; i < 60 - second; i++) {
        tally.succeeded(BEGINS + second * SECOND, BEGINS + second * SECOND + i);
      }
    }

    assertEquals(55.5, tally.result().firstPerSecond());
    assertEquals(30.5, tally.result().perSecond());
    assertEquals(5.5, tally.result().lastPerSecond());
  }

  @Test
  void theFirstMinuteOfALongerRunHasARateOfItsOwn() {
    Tally tally = new Tally(BEGINS, 100);
    for (int second = 30; second < 100; second++) {
      tally.succeeded(BEGINS, BEGINS + second * SECOND);
    }

    assertEquals(0.5, tally.result().minutePerSecond());
    assertEquals(0.7, tally.result().perSecond());
  }

  @Test
  void aReplyAfterTheEndCountsForLatencyAndNotForTheRate() {
    Tally tally = new Tally(BEGINS, 1);
    tally.succeeded(BEGINS, BEGINS + 3 * SECOND);

    assertEquals(0, tally.result().operations());
    assertEquals(3_000, tally.result().p99Ms(), 10);
  }
}
