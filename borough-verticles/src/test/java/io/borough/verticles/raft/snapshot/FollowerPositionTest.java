package io.borough.verticles.raft.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.ManualTicker;
import io.borough.testing.UnitTest;
import org.junit.jupiter.api.Test;

@UnitTest
class FollowerPositionTest {
  private final ManualTicker ticker = new ManualTicker();
  private final FollowerPosition position = new FollowerPosition("b", 1_000, ticker);

  /** The backup may end with entries of a former leader, behind which the leader must go back too. */
  @Test
  void aFollowerThatLacksConfirmedEntriesIsBelievedUntilItConfirmsALaterOne() {
    assertThat(position.hasLostEntries(20, 11)).as("perhaps a late reply").isFalse();
    ticker.advanceMs(1_000);
    assertThat(position.hasLostEntries(20, 11)).isTrue();
    assertThat(position.hasLostEntries(20, 10)).isTrue();
    assertThat(position.hasLostEntries(21, 10)).isFalse();
  }

  @Test
  void aReplyIsLostOnlyWhenNothingHasMovedForATime() {
    assertThat(position.isReplyLost(9, 10)).isFalse();
    ticker.advanceMs(1_000);
    assertThat(position.isReplyLost(10, 11)).isFalse();
    ticker.advanceMs(1_000);
    assertThat(position.isReplyLost(10, 11)).isTrue();
    assertThat(position.isReplyLost(10, 11)).as("the entry was just sent again").isFalse();
    ticker.advanceMs(1_000);
    assertThat(position.isReplyLost(11, 11)).isFalse();
  }
}
