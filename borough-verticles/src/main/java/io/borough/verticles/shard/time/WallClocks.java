package io.borough.verticles.shard.time;

import java.util.List;
import java.util.LongSummaryStatistics;

/**
 * The wall clocks of a shard's voters, as its leader knows them at one moment. Thread: any.
 *
 * @param ownMs the leader's clock, which is among the known ones unless the leader is leaving the group
 * @param medianMs null while no majority agrees
 * @param earliestMs the earliest known clock of a voter, or {@link Long#MAX_VALUE} if none is known
 * @param latestMs the latest known clock of a voter, or {@link Long#MIN_VALUE} if none is known
 */
record WallClocks(long ownMs, Long medianMs, long earliestMs, long latestMs, int knownCount, int voterCount) {
  static WallClocks of(long ownMs, Long medianMs, List<Long> knownMs, int voterCount) {
    LongSummaryStatistics known = knownMs.stream().mapToLong(Long::longValue).summaryStatistics();
    return new WallClocks(ownMs, medianMs, known.getMin(), known.getMax(), knownMs.size(), voterCount);
  }

  boolean hasMedian() {
    return medianMs != null;
  }

  /** Returns whether a majority is known. It has a correct clock, so the true time lies between its extremes. */
  boolean hasMajority() {
    return knownCount > voterCount / 2;
  }

  boolean areAllKnown() {
    return knownCount >= voterCount;
  }
}
