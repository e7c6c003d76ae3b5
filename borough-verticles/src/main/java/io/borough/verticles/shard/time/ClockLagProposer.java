package io.borough.verticles.shard.time;

import io.borough.impl.command.LogEntry;
import io.borough.impl.topology.FeatureLevel;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Writes into a shard's log how far the log's clock is behind the voters' clocks, so that its replicas can tell after a
 * restart how much time has passed.
 *
 * <p>A lag that the log says too small ends things early, so the leader corrects it from a quarter of a second on. One
 * that is too large only delays them: while the clock comes to the voters' time, that costs one small entry in 100
 * seconds. The last steps are small, because the last one's error stays. A clock without a lag needs no entry.
 *
 * <p>Thread: the event loop. Bound: one entry in flight for each group.
 */
public final class ClockLagProposer {
  /** Above {@link #RISE_MS} by a second's slew: a lag that grows slowly is logged before it stops a write. */
  static final long MAX_UNRECORDED_MS = 260;

  private static final long RISE_MS = 250;
  private static final long FALL_MS = 1_000;
  private static final long LAST_FALLS_MS = 25;

  private final FeatureLevel features;
  private final Set<LedShard> proposing = new LinkedHashSet<>();

  public ClockLagProposer(FeatureLevel features) {
    this.features = features;
  }

  /** Returns whether the log must be told the lag, when it says another one. */
  static boolean isWrong(long saidMs, long lagMs) {
    return lagMs - saidMs >= RISE_MS || saidMs - lagMs >= FALL_MS
        || saidMs < 2 * FALL_MS && saidMs - Math.max(0, lagMs) >= LAST_FALLS_MS;
  }

  /**
   * Returns whether a shard's log has yet to be told that its clock is further behind the voters', or that nobody knows
   * how far. A timer that is set before would be early by the difference, and after a restart so would a time to live.
   * A write would be dated early by as much.
   */
  public static boolean isUnrecorded(LedShard shard) {
    Long lagMs = shard.clockLagMs();
    long saidMs = shard.appliedClockLagMs();
    return lagMs != null && lagMs != saidMs && lagMs >= LogEntry.timersMs(0, saidMs) + MAX_UNRECORDED_MS;
  }

  /** Proposes the lag of a shard's clock, if this node leads the shard and the log says another one. */
  public void poll(LedShard shard) {
    int level = features.level();
    if (level < FeatureLevel.ENTRY_KINDS || !shard.mayPropose() || proposing.contains(shard)) {
      return;
    }
    Long lagMs = shard.clockLagMs();
    if (lagMs != null && isWrong(shard.appliedClockLagMs(), lagMs)) {
      proposing.add(shard);
      shard.propose(timeMs -> LogEntry.setClockLag(level, timeMs, lagMs), () -> proposing.remove(shard));
    }
  }
}
