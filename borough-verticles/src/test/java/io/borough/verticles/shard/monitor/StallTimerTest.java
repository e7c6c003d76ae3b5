package io.borough.verticles.shard.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** What counts as a stall, and what is only slow. */
@UnitTest
class StallTimerTest {
  private static final long ELECTION_MS = 1_000;
  private static final String SYMPTOM = "commits nothing after 10";

  private final StallTimer<String> timer = new StallTimer<>(ELECTION_MS, 4);
  private final long begun = System.nanoTime();

  private long at(long ms) {
    return begun + ms * 1_000_000;
  }

  /** Polls every 250 ms from one time to another, and returns when the group was found stuck first, or -1. */
  private long stuckAfter(long fromMs, long toMs, TreeMap<Long, String> shown) {
    for (long ms = fromMs; ms <= toMs; ms += 250) {
      timer.begin(List.of("group"), at(ms));
      if (timer.isStuck("group", shown.floorEntry(ms).getValue())) {
        return ms;
      }
    }
    return -1;
  }

  @Test
  void aSymptomCountsWhenNothingHasMovedForFourElectionTimeouts() {
    TreeMap<Long, String> shown = new TreeMap<>(Map.of(0L, SYMPTOM));
    assertThat(stuckAfter(0, 10_000, shown)).isEqualTo(4_250);
    assertThat(stuckAfter(4_500, 20_000, shown)).as("it is repaired again only after as long").isEqualTo(8_500);
  }

  @Test
  void aLeaderThatCommitsSlowlyIsNotStuck() {
    TreeMap<Long, String> shown = new TreeMap<>();
    for (long i = 0; i < 10; i++) {
      shown.put(i * 3_000, "commits nothing after " + i);
    }
    assertThat(stuckAfter(0, 30_000, shown)).isEqualTo(-1);
    assertThat(stuckAfter(30_250, 40_000, shown)).as("after the last one").isPositive();
  }

  /** The entry that a slow follower has written after a long time is committed a moment later. */
  @Test
  void aFollowerThatWasSlowMakesNoLeaderStuck() {
    TreeMap<Long, String> shown = new TreeMap<>(Map.of(0L, "has no majority after 10", 3_900L, SYMPTOM));
    assertThat(stuckAfter(0, 7_750, shown)).isEqualTo(-1);
  }

  @Test
  void theTimeInWhichThisProcessWasPausedDoesNotCount() {
    TreeMap<Long, String> shown = new TreeMap<>(Map.of(0L, SYMPTOM));
    assertThat(stuckAfter(0, 3_000, shown)).isEqualTo(-1);
    assertThat(stuckAfter(60_000, 70_000, shown)).isEqualTo(64_250);
  }

  @Test
  void aGroupIsRepairedOnceAtATime() {
    TreeMap<Long, String> shown = new TreeMap<>(Map.of(0L, SYMPTOM));
    assertThat(timer.setRepairing("group", true)).as("it is not open").isFalse();
    stuckAfter(0, 5_000, shown);
    assertThat(timer.setRepairing("group", true)).isTrue();
    assertThat(timer.setRepairing("group", true)).isFalse();
    assertThat(stuckAfter(5_000, 20_000, shown)).isEqualTo(-1);
    timer.setRepairing("group", false);
    assertThat(stuckAfter(20_250, 30_000, shown)).isPositive();
  }

  @Test
  void aTimeStaysExpiredUntilThereIsProgress() {
    timer.begin(List.of("voter"), at(0));
    assertThat(timer.hasExpired("voter", at(4_000))).isFalse();
    assertThat(timer.hasExpired("voter", at(4_001))).isTrue();
    assertThat(timer.hasExpired("voter", at(4_002))).isTrue();
    timer.restart("voter", at(4_002));
    assertThat(timer.hasExpired("voter", at(8_000))).isFalse();
  }

  /** A late reply of a voter that was removed must not bring its record back. */
  @Test
  void aKeyThatIsNotWatchedNeverExpires() {
    timer.begin(List.of("voter"), at(0));
    timer.begin(List.of(), at(250));
    timer.restart("voter", at(300));
    assertThat(timer.hasExpired("voter", at(60_000))).isFalse();
  }
}
