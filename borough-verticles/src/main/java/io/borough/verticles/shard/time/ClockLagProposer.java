package io.borough.verticles.shard.time;

import io.borough.impl.command.LogEntry;
import io.borough.impl.topology.FeatureLevel;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Writes into a shard's log how far the log's clock is behind the voters' clocks, so that its replicas can tell after a
 * restart how much time has passed.
 *
 * <p>The leader does it when the lag in the log is wrong by a second: a restart would then end entries early, and
 * delays of timers begin at a wrong time. While the clock comes to the voters' time, that is one small entry in 100
 * seconds. While all clocks are right, no such entry is ever needed.
 *
 * <p>Thread: the event loop. Bound: one entry in flight for each group.
 */
public final class ClockLagProposer {
  static final long MAX_ERROR_MS = 1_000;
  private static final long DRIFT_MS = 10; // of a second: a lag that grows slowly is logged before it stops a write

  private final FeatureLevel features;
  private final Set<LedShard> proposing = new LinkedHashSet<>();

  public ClockLagProposer(FeatureLevel features) {
    this.features = features;
  }

  /** Returns whether the log must be told the lag, when it says another one. */
  static boolean isWrong(long saidMs, long lagMs) {
    return Math.abs(lagMs - saidMs) >= MAX_ERROR_MS;
  }

  /**
   * Returns whether a shard's log does not know yet that its clock is far behind the voters'. When it is told, the time
   * by which timers run jumps ahead, so that none may be set before.
   */
  public static boolean isUnrecorded(LedShard shard) {
    Long lagMs = shard.clockLagMs();
    return lagMs != null && lagMs != LogEntry.UNKNOWN_LAG_MS
        && lagMs >= LogEntry.timersMs(0, shard.appliedClockLagMs()) + MAX_ERROR_MS + DRIFT_MS;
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
