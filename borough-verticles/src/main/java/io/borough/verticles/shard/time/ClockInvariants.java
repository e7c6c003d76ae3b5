package io.borough.verticles.shard.time;

import static io.borough.impl.invariant.Invariants.broken;
import static io.borough.verticles.shard.time.ClockRules.DOUBT_MS;
import static io.borough.verticles.shard.time.ClockRules.PATIENCE_NANOS;
import static io.borough.verticles.shard.time.ClockRules.START_ERROR_MS;
import static io.borough.verticles.shard.time.ClockRules.WRITE_PATIENCE_NANOS;

import io.borough.verticles.entry.EntryDate;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.shard.time.ClockRules.Start;
import io.borough.verticles.shard.time.ReplicaClock.Reading;

/**
 * Checks each answer of a {@link TermClock} against its inputs and against what has happened in the term. The checks
 * hold whatever the wall clocks say. Only {@code assert} statements call this class, and the clock reads none of it.
 *
 * <p>Thread: any that holds the clock's lock.
 */
final class ClockInvariants {
  private static final double PROMISED_SLEW = 0.01; // that of the guarantees, whatever the clock's own constant says
  private static final double ROUNDING_MS = 1;
  private static final double MS = 1_000_000;

  private History term;
  private Long waitNanos; // when the last wait of writes began
  private boolean hasOpenGuess;

  /** What has happened in one term. */
  private static final class History {
    private long number;
    private long begunNanos;
    private long formerMs; // the time of the last entry before the term
    private Reading reading; // null until the log clock is set
    private long withheldMs;
    private long logMs; // at the last call
    private long ledNanos; // at the last call
    private Long lagMs; // null before the first measurement
    private boolean releasedWrite;
  }

  boolean begunTerm(long number, long nanos, Reading last, boolean isCurrent) {
    boolean isNew = term == null || term.number != number;
    term = new History();
    term.number = number;
    term.begunNanos = nanos;
    term.formerMs = last == null ? 0 : (long) last.ms();
    term.reading = isCurrent ? last : null;
    return isNew || broken("the clock begins term " + number + " again");
  }

  /** The state follows from the events of this term alone. */
  boolean isIn(long number, ClockState state, long withheldMs) {
    return term.number == number && term.withheldMs == withheldMs && fits(state)
        || broken("the clock is " + state + " and withholds " + withheldMs + " ms, against the events of term "
            + number);
  }

  private boolean fits(ClockState state) {
    return state.isSet() == (term.reading != null) && (state == ClockState.SYNCED) == (term.lagMs != null)
        && state.isSelfDating() == (term.releasedWrite && term.lagMs == null);
  }

  /** The log clock never falls, passes all former terms, and follows a fresh reading. */
  boolean advanced(long logMs, long nanos) {
    long leastMs = Math.max(term.logMs, term.formerMs + 1);
    term.logMs = logMs;
    term.ledNanos = nanos - term.begunNanos;
    if (term.reading == null) {
      return logMs == 0 || broken("a log clock that is not set says " + logMs);
    }
    long ageNanos = nanos - term.reading.nanos();
    double expectedMs = Math.max(leastMs, term.reading.ms() + ageNanos / MS);
    assert logMs >= leastMs || broken("the log clock falls from " + leastMs + " to " + logMs);
    return ageNanos < TermClock.ADJUST_NANOS && Math.abs(logMs - expectedMs) <= 2 * ROUNDING_MS
        || broken("the log clock says " + logMs + ", " + ageNanos + " ns after " + term.reading);
  }

  /** The log clock leaves the monotonic clock only towards a median, as far as one percent allows. */
  boolean slewed(Reading next, Long medianMs) {
    double passedMs = (next.nanos() - term.reading.nanos()) / MS;
    double unsteeredMs = term.reading.ms() + passedMs;
    double gapMs = medianMs == null ? 0 : medianMs - unsteeredMs;
    double slewMs = next.ms() - unsteeredMs;
    double dueMs = Math.copySign(Math.min(Math.abs(gapMs), PROMISED_SLEW * passedMs), gapMs);
    term.reading = next;
    return Math.abs(slewMs - dueMs) <= 8 * Math.ulp(Math.abs(unsteeredMs) + passedMs)
        || broken("the log clock slews by " + slewMs + " ms in " + passedMs + " ms, to close a gap of " + gapMs);
  }

  /** The log clock starts as soon as it may. It skips only an outage that a median shows, less the possible error. */
  boolean started(Start start, Reading last, long nanos, WallClocks clocks, long recordedLagMs, long nextExpiryMs) {
    boolean isDue = clocks.hasMedian() || nanos - term.begunNanos >= PATIENCE_NANOS;
    if (start == null) {
      return !isDue || broken("the log clock stays unset with " + clocks);
    }
    term.reading = new Reading(start.logMs(), nanos);
    term.withheldMs = start.withheldMs();
    double certainMs = last == null ? 0 : last.earliest(nanos);
    double likelyMs = clocks.hasMedian() ? Math.max(certainMs, clocks.medianMs() - recordedLagMs)
        : last == null ? clocks.ownMs() : certainMs;
    assert isDue || broken("the log clock is set without waiting for a median");
    assert Math.abs(start.logMs() + start.withheldMs() - likelyMs) <= ROUNDING_MS
        && start.withheldMs() >= 0 && start.withheldMs() <= START_ERROR_MS
        || broken(start + " does not account for the time up to " + likelyMs);
    return last == null || Math.abs(start.logMs() - certainMs) <= ROUNDING_MS
        || start.logMs() > certainMs && coversError(start, last, recordedLagMs, nextExpiryMs)
        || broken(start + " is no safe time after " + last + " for the expiry at " + nextExpiryMs);
  }

  private static boolean coversError(Start start, Reading last, long recordedLagMs, long nextExpiryMs) {
    double spareMs = Math.max(0, PROMISED_SLEW * (nextExpiryMs - start.logMs()) - Math.max(0, recordedLagMs));
    return start.withheldMs() + PROMISED_SLEW * (start.logMs() - last.ms()) + spareMs >= START_ERROR_MS - ROUNDING_MS;
  }

  /** A measured lag is that behind the term's last median. */
  boolean measured(long lagMs, Long medianMs, ClockState state) {
    if (medianMs != null) {
      term.lagMs = medianMs - term.logMs;
    }
    return fits(state) && (term.lagMs == null || term.lagMs == lagMs)
        || broken("the clock is " + state + " with the lag " + lagMs + ", but the last median gave " + term.lagMs);
  }

  /** Without a median the lag reaches every known clock, and counts as known only among a close majority. */
  boolean boundedLag(long lagMs, WallClocks clocks) {
    long reachedMs = term.logMs + LogEntry.mostLagMs(lagMs);
    long latestMs = Math.max(clocks.ownMs(), clocks.latestMs());
    return reachedMs >= latestMs && reachedMs <= Math.max(latestMs, term.logMs)
        && LogEntry.isUnknownLag(lagMs) != areClose(clocks)
        || broken("the lag " + lagMs + " at " + term.logMs + " does not fit " + clocks);
  }

  /** Only an unsynced leader holds timers back. They pass the log clock only by close clocks, as delays do. */
  boolean limitedTimers(long limitMs, WallClocks clocks) {
    assert hasSurelyCome(limitMs, term.logMs, clocks);
    return term.lagMs == null && (areClose(clocks) ? limitMs >= clocks.earliestMs() : limitMs == term.logMs)
        || broken("timers run up to " + limitMs + " at " + term.logMs + " with " + clocks);
  }

  /** A time after the log clock has surely come only if all clocks of a majority have reached it. */
  boolean hasSurelyCome(long timeMs, long logMs, WallClocks clocks) {
    return timeMs == logMs || timeMs > logMs && isMajority(clocks) && timeMs <= clocks.earliestMs()
        || broken("the time " + timeMs + " follows neither from the log clock " + logMs + " nor from " + clocks);
  }

  /** A doubt lasts until a median comes, the patience ends, or the clocks confirm the time of timers. */
  boolean doubted(boolean doubts, long timersMs, WallClocks clocks) {
    boolean isConfirmed = clocks.ownMs() > timersMs - DOUBT_MS
        && Math.max(clocks.ownMs(), clocks.latestMs()) < timersMs + DOUBT_MS;
    return doubts != (term.lagMs != null || clocks.hasMedian() || term.ledNanos >= PATIENCE_NANOS || isConfirmed)
        || broken("the leader " + (doubts ? "doubts" : "trusts") + " the time " + timersMs + " with " + clocks);
  }

  /** A delay is refused exactly if an unknown clock could still shorten it. */
  boolean judgedDelay(boolean refuses, long timersMs, WallClocks clocks) {
    boolean isFinal = term.lagMs != null || clocks.hasMedian() || clocks.knownCount() >= clocks.voterCount()
        || isMajority(clocks) && clocks.latestMs() < timersMs + DOUBT_MS;
    return refuses != isFinal
        || broken("the leader " + (refuses ? "refuses" : "takes") + " a delay from " + timersMs + " with " + clocks);
  }

  /** Writes wait briefly, however often the term changes. A write that goes ahead can be dated. */
  boolean judgedWrite(boolean waits, ClockState state) {
    if (!waits) {
      term.releasedWrite = true;
      return fits(state) || broken("a write goes ahead while the clock is " + state);
    }
    if (waitNanos == null || term.begunNanos - waitNanos >= PATIENCE_NANOS) {
      waitNanos = term.begunNanos;
    }
    long waitedNanos = term.begunNanos + term.ledNanos - waitNanos;
    return fits(state) && term.lagMs == null && waitedNanos < WRITE_PATIENCE_NANOS
        || broken("writes wait after " + waitedNanos + " ns while the clock is " + state);
  }

  /** Without a median the leader's own clock counts only for released writes, and only until the lag is measured. */
  boolean dated(long dateMs, long timersMs, long ownMs) {
    boolean holds = term.lagMs != null ? dateMs == term.logMs + term.lagMs
        : term.releasedWrite ? dateMs >= timersMs && dateMs >= ownMs : dateMs == EntryDate.NONE;
    return holds || broken("an entry is dated " + dateMs + " at " + timersMs + ", with the wall clock at " + ownMs);
  }

  /** A turn's time counts a lag for which its write will wait, and no lag of another term. */
  boolean foresaw(long comingMs, long recordedMs) {
    boolean holds = term.lagMs == null ? comingMs == recordedMs
        : comingMs >= recordedMs && term.logMs + term.lagMs - comingMs < ClockLagProposer.MAX_UNRECORDED_MS;
    return holds || broken("turns see " + comingMs + " at " + term.logMs + " with the lag " + term.lagMs);
  }

  /** A guess is not before the time of timers, and no single fast clock moves it ahead. */
  boolean guessed(long guessMs, long timersMs, WallClocks clocks) {
    hasOpenGuess = true;
    long wallMs = clocks.hasMedian() ? clocks.medianMs() : Math.min(clocks.ownMs(), clocks.earliestMs());
    boolean mayTrustLog = term.reading != null && !clocks.hasMedian() && !ClockRules.mayMissOutage(timersMs, clocks);
    return term.lagMs == null && guessMs == (mayTrustLog ? timersMs : Math.max(timersMs, wallMs))
        || broken("a turn sees the guess " + guessMs + " at " + timersMs + " with " + clocks);
  }

  boolean judgedGuesses(boolean wrong, TurnGuesses guesses) {
    hasOpenGuess = !wrong && term.lagMs == null;
    return keeps(guesses);
  }

  /** A guess is kept until it is reported as wrong, or a median has confirmed it. */
  boolean keeps(TurnGuesses guesses) {
    return guesses.isEmpty() != hasOpenGuess
        || broken(hasOpenGuess ? "an unconfirmed guess is forgotten" : "a settled guess is kept");
  }

  private boolean areClose(WallClocks clocks) {
    return term.ledNanos >= PATIENCE_NANOS && isMajority(clocks)
        && clocks.latestMs() <= clocks.earliestMs() + ClockRules.MAX_SKEW_MS;
  }

  private static boolean isMajority(WallClocks clocks) {
    return clocks.knownCount() > clocks.voterCount() - clocks.knownCount();
  }
}
