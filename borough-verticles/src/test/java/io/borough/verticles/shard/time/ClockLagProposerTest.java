package io.borough.verticles.shard.time;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.topology.FeatureLevel;
import io.borough.testing.UnitTest;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.raft.FakeLedShard;
import org.junit.jupiter.api.Test;

/** When a leader writes its clock's lag into the log. */
@UnitTest
class ClockLagProposerTest {
  private final FakeLedShard shard = new FakeLedShard();
  private final ClockLagProposer proposer = new ClockLagProposer(() -> FeatureLevel.NEWEST);

  @Test
  void theLogIsToldOnceWhatItDoesNotSay() {
    shard.lagMs = 3_600_000L;
    proposer.poll(shard);
    proposer.poll(shard);
    assertThat(shard.proposed).map(LogEntry.SetClockLag.class::cast).map(LogEntry.SetClockLag::lagMs)
        .containsExactly(3_600_000L);
    shard.appliedLagMs = 3_600_000;
    shard.apply();
    for (long near : new long[] {3_600_249, 3_599_001}) {
      shard.lagMs = near;
      proposer.poll(shard);
    }
    assertThat(shard.proposed).hasSize(1);
    for (long wrong : new long[] {3_600_250, 3_599_000}) {
      shard.lagMs = wrong;
      proposer.poll(shard);
      shard.end();
    }
    assertThat(shard.proposed).hasSize(3);
  }

  /** What the log says too much would lengthen every delay for ever. */
  @Test
  void theLogIsToldThatALagHasEnded() {
    assertThat(ClockLagProposer.isWrong(25, 0)).isTrue();
    assertThat(ClockLagProposer.isWrong(24, -900)).isFalse();
  }

  /** A delay of an hour that began at a clock an hour behind would end at once, when the log hears of the lag. */
  @Test
  void noTimerIsSetBeforeTheLogKnowsItsLag() {
    assertThat(ClockLagProposer.isUnrecorded(shard)).isFalse();
    shard.lagMs = 3_600_000L;
    assertThat(ClockLagProposer.isUnrecorded(shard)).isTrue();
    shard.appliedLagMs = LogEntry.UNKNOWN_LAG_MS;
    assertThat(ClockLagProposer.isUnrecorded(shard)).isTrue();
    shard.appliedLagMs = 3_599_740;
    assertThat(ClockLagProposer.isUnrecorded(shard)).isTrue();
    shard.appliedLagMs = 3_599_750;
    assertThat(ClockLagProposer.isUnrecorded(shard)).isFalse();
    shard.lagMs = LogEntry.UNKNOWN_LAG_MS;
    assertThat(ClockLagProposer.isUnrecorded(shard)).isTrue();
    shard.appliedLagMs = LogEntry.UNKNOWN_LAG_MS;
    assertThat(ClockLagProposer.isUnrecorded(shard)).isFalse();
    shard.lagMs = null;
    assertThat(ClockLagProposer.isUnrecorded(shard)).isFalse();
  }

  @Test
  void aClockThatIsRightOrUnknownCostsNoEntry() {
    proposer.poll(shard);
    shard.lagMs = null;
    shard.appliedLagMs = 5_000;
    proposer.poll(shard);
    shard.lagMs = 0L;
    shard.leads = false;
    proposer.poll(shard);
    assertThat(shard.proposed).isEmpty();
  }
}
