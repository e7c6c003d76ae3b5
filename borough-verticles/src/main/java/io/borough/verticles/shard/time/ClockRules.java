package io.borough.verticles.shard.time;

import static io.borough.verticles.shard.time.ReplicaClock.MAX_SLEW;

import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.shard.time.ReplicaClock.Reading;
import java.util.concurrent.TimeUnit;

/**
 * The decisions of a {@link TermClock} that is not {@linkplain ClockState#SYNCED synced}, as pure functions. Where the
 * true time is uncertain, each rule takes the bound that makes a timer or an expiry late instead of early.
 *
 * <p>Among the parameters, {@code logMs} is the log clock, {@code timersMs} is the log clock plus its recorded lag, and
 * {@code ledNanos} is the time since the term began. Thread: any.
 */
final class ClockRules {
  /** How long a new leader waits for a median before it goes on without one. */
  static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** How long plain writes wait for a median. With an election, that fits into the default deadline of a call. */
  static final long WRITE_PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** By how much an outage may seem too long: the lag that need not be recorded, and a second for the median. */
  static final long START_ERROR_MS = ClockLagProposer.MAX_UNRECORDED_MS + 1_000;

  /** Two times disagree from this difference on. A delay may be off by twice as much; the median needs the rest. */
  static final long DOUBT_MS = 500;

  /** The largest clock skew by which a delay is lengthened, so that it need not be refused. */
  static final long MAX_SKEW_MS = 60_000;

  /** The first time of a term's log clock, and the part of the outage that this time leaves out. */
  record Start(double logMs, long withheldMs) {}

  private ClockRules() {}

  /**
   * Decides where the log clock starts on a replica that has received no entry since it was opened.
   *
   * @param last the replica's last entry, or null if no entry has a time
   * @return null while the leader waits for a median
   */
  static Start start(Reading last, long nanos, long ledNanos, WallClocks clocks, long recordedLagMs,
      long nextExpiryMs) {
    if (!clocks.hasMedian()) {
      return ledNanos < PATIENCE_NANOS ? null : new Start(last == null ? clocks.ownMs() : last.earliest(nanos), 0);
    }
    if (last == null) {
      return new Start(Math.max(0, clocks.medianMs() - recordedLagMs), 0);
    }
    double certainMs = last.earliest(nanos);
    double likelyMs = Math.max(certainMs, clocks.medianMs() - recordedLagMs);
    double errorMs = uncoveredErrorMs(last.ms(), likelyMs, recordedLagMs, nextExpiryMs);
    long withheldMs = (long) Math.min(likelyMs - certainMs, errorMs);
    return new Start(likelyMs - withheldMs, withheldMs);
  }

  /**
   * Returns the part of {@link #START_ERROR_MS} that exceeds the percent by which a value may expire early. Every value
   * lives through the outage, and until the first expiry; but after the outage, catching up a lag uses that percent.
   */
  private static double uncoveredErrorMs(double lastMs, double likelyMs, long recordedLagMs, long nextExpiryMs) {
    double fromMs = lastMs + START_ERROR_MS;
    double coveredMs = Math.max(MAX_SLEW * (likelyMs - fromMs),
        MAX_SLEW * (nextExpiryMs - fromMs) - Math.max(0, recordedLagMs));
    return Math.max(0, START_ERROR_MS - Math.max(0, coveredMs));
  }

  /**
   * Returns whether a median is worth waiting for, because a clock contradicts the time of timers. A later clock of
   * another voter counts too, since the leader's own may have missed the same outage as the log clock.
   */
  static boolean doubtsLag(long timersMs, long ledNanos, WallClocks clocks) {
    return !clocks.hasMedian() && ledNanos < PATIENCE_NANOS
        && (Math.abs(clocks.ownMs() - timersMs) >= DOUBT_MS || isVoterAhead(timersMs, clocks));
  }

  /**
   * Returns whether a clock that is still unknown may move the time of timers ahead. It cannot if a majority has no
   * later time. When all clocks are known and yet give no median, no majority is correct, and waiting is useless.
   */
  static boolean mayMissOutage(long timersMs, WallClocks clocks) {
    return !clocks.hasMedian() && !clocks.areAllKnown() && (!clocks.hasMajority() || isVoterAhead(timersMs, clocks));
  }

  private static boolean isVoterAhead(long timersMs, WallClocks clocks) {
    return clocks.latestMs() >= timersMs + DOUBT_MS;
  }

  /**
   * Guesses the time for a turn. If the log clock may have missed an outage, the guess is the earliest known clock,
   * because a workflow's time never goes back from a guess that was ahead.
   */
  static long guessMs(boolean isSet, long timersMs, WallClocks clocks) {
    if (clocks.hasMedian()) {
      return Math.max(timersMs, clocks.medianMs());
    }
    boolean trustsLog = isSet && !mayMissOutage(timersMs, clocks);
    return trustsLog ? timersMs : Math.max(timersMs, Math.min(clocks.ownMs(), clocks.earliestMs()));
  }

  /** Returns the lag behind the latest clock. Unless the clocks are close, it is the bound of an unknown lag. */
  static long mostLagMs(long logMs, long ledNanos, WallClocks clocks) {
    long mostMs = Math.max(clocks.ownMs(), clocks.latestMs()) - logMs;
    return usesCloseClocks(ledNanos, clocks) ? mostMs : LogEntry.UNKNOWN_LAG_MS + Math.max(0, mostMs);
  }

  /** Returns the time up to which timers may run. */
  static long earliestMs(long logMs, long ledNanos, WallClocks clocks) {
    return usesCloseClocks(ledNanos, clocks) ? Math.max(logMs, clocks.earliestMs()) : logMs;
  }

  /** Returns whether the leader has waited for a median in vain, and a majority's clocks can stand in for it. */
  private static boolean usesCloseClocks(long ledNanos, WallClocks clocks) {
    return ledNanos >= PATIENCE_NANOS && clocks.hasMajority() && clocks.latestMs() - clocks.earliestMs() <= MAX_SKEW_MS;
  }
}
