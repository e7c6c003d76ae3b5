package io.borough.verticles.shard.time;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.invariant.OwnerThread;
import io.borough.impl.topology.FeatureLevel;
import io.borough.verticles.chore.Chores;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.logging.EscapingLogger;
import io.vertx.core.Future;
import org.slf4j.Logger;

/**
 * Writes into a shard's log how far the log's clock is behind the voters' clocks, so that its replicas can tell after a
 * restart how much time has passed.
 *
 * <p>If the logged lag is too small, timers fire and entries expire early, so the leader corrects an error of a quarter
 * of a second. If it is too large, they are only late, so the leader corrects an error of a second: one small entry in
 * 100 seconds while the clock catches up. Below a lag of two seconds it corrects 25 ms, because the error that is left
 * when the clock has caught up stays for good. A clock without a lag needs no entry.
 *
 * <p>Thread: the event loop. Bound: one entry in flight for each group.
 */
public final class ClockLagProposer {
  /**
   * Writes wait while the lag exceeds the logged one by this much. It is {@link #RISE_MS} and the 10 ms by which a
   * clock is adjusted in a second, so the leader logs a lag that grows slowly before any write has to wait.
   */
  static final long MAX_UNRECORDED_MS = 260;

  private static final Logger LOG = EscapingLogger.of(ClockLagProposer.class);
  private static final long RISE_MS = 250;
  private static final long FALL_MS = 1_000;
  private static final long LAST_FALLS_MS = 25;

  private final FeatureLevel features;
  private final Chores<LedShard> proposing = new Chores<>();
  private final OwnerThread owner = new OwnerThread();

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
   * An export would give expiries early by as much.
   */
  public static boolean isUnrecorded(LedShard shard) {
    Long lagMs = shard.clockLagMs();
    return lagMs != null && isUnrecorded(shard.appliedClockLagMs(), lagMs);
  }

  private static boolean isUnrecorded(long saidMs, long lagMs) {
    return lagMs - (LogEntry.isUnknownLag(lagMs) ? saidMs : LogEntry.timersMs(0, saidMs)) >= MAX_UNRECORDED_MS;
  }

  /**
   * Returns the lag by which an import converts expiries. It is the logged one, by which an export converts them back,
   * unless that may be too large, as that of a leader without a median is. Then it is the lag by which timers run.
   */
  public static long safeLagMs(LedShard shard) {
    long saidMs = LogEntry.timersMs(0, shard.appliedClockLagMs());
    long leastMs = shard.timersMs() - shard.clockMs();
    return saidMs - leastMs < FALL_MS ? saidMs : leastMs;
  }

  /** Proposes the lag of a shard's clock, if this node leads the shard and the log says another one. */
  public void poll(LedShard shard) {
    assert owner.isCurrent();
    int level = features.level();
    if (!shard.mayPropose() || proposing.isRunning(shard)) {
      return;
    }
    Long lagMs = shard.clockLagMs();
    if (lagMs == null) {
      return;
    }
    long saidMs = shard.appliedClockLagMs();
    boolean proposes = isWrong(saidMs, lagMs);
    assert proposes || !isUnrecorded(saidMs, lagMs)
        || broken("writes wait for the lag " + lagMs + ", which is not proposed in place of " + saidMs);
    assert !isWrong(lagMs, lagMs) || broken("the lag " + lagMs + " would be proposed for ever");
    if (proposes) {
      proposing.run(shard, () -> Future.<Void>future(ended ->
              shard.propose(timeMs -> LogEntry.setClockLag(level, timeMs, lagMs), ended::complete)))
          .onFailure(cause -> LOG.error("A shard cannot propose the lag of its clock", cause));
    }
  }
}
