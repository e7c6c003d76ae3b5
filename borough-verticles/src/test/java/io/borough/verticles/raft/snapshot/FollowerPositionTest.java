package io.borough.verticles.raft.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import org.junit.jupiter.api.Test;

@UnitTest
class FollowerPositionTest {
  private long nowMs;
  private final FollowerPosition position = new FollowerPosition("b", 1_000, () -> nowMs * 1_000_000);

  /** The backup may end with entries of a former leader, behind which the leader must go back too. */
  @Test
  void aFollowerThatLacksConfirmedEntriesIsBelievedUntilItConfirmsALaterOne() {
    assertThat(position.hasLostEntries(20, 11)).as("perhaps a late reply").isFalse();
    nowMs += 1_000;
    assertThat(position.hasLostEntries(20, 11)).isTrue();
    assertThat(position.hasLostEntries(20, 10)).isTrue();
    assertThat(position.hasLostEntries(21, 10)).isFalse();
  }

  @Test
  void aReplyIsLostOnlyWhenNothingHasMovedForATime() {
    assertThat(position.isReplyLost(9, 10)).isFalse();
    nowMs += 1_000;
    assertThat(position.isReplyLost(10, 11)).isFalse();
    nowMs += 1_000;
    assertThat(position.isReplyLost(10, 11)).isTrue();
    assertThat(position.isReplyLost(10, 11)).as("the entry was just sent again").isFalse();
    nowMs += 1_000;
    assertThat(position.isReplyLost(11, 11)).isFalse();
  }
}
