package io.borough.verticles.shard.time;

import static io.borough.impl.invariant.Invariants.broken;
import static io.borough.verticles.shard.time.ClockState.SYNCED;

import io.borough.impl.async.NodeClock;
import io.borough.verticles.entry.EntryDate;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.shard.time.ClockRules.Start;
import io.borough.verticles.shard.time.ClockState.Event;
import io.borough.verticles.shard.time.ReplicaClock.Reading;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * A shard's time, as its leader tells it.
 *
 * <p>All replicas must expire the same values, so the leader writes a time into each entry. Its wall clock will not do:
 * one step of an hour would delete an hour's values for good. So this <i>log clock</i> continues from the last entry by
 * the monotonic clock, and approaches the median of the voters' wall clocks by one percent at most.
 *
 * <p>Such a clock can be far behind the time of day, which timers need. So the leader measures that <i>lag</i>, and
 * {@link ClockLagProposer} records it in the log. Timers run by the log clock plus the lag. After a restart, which no
 * monotonic clock survives, the log clock starts at the median minus the lag.
 *
 * <p>A new leader may have no median, and must serve nevertheless. {@link ClockState} names what it knows,
 * {@link ClockRules} decides what it does meanwhile, and {@link ClockInvariants} checks the answers. The page
 * {@code docs/internals/clock.md} has the reasons and an example.
 *
 * <p>Thread: any, under this object's lock. The clock has no timer: a call brings it up to date, and a call with
 * another term than the last one starts it again.
 */
public final class TermClock {
  /** Tells what this node knows of the voters' wall clocks. */
  public interface Voters {
    /** Returns the median, or null while no majority agrees. */
    Long medianMs();

    /** Returns the time by each clock that is known. */
    List<Long> knownMs();

    /** Returns the number of voters. */
    int count();
  }

  /** How often the log clock is steered towards the median. In between it runs at its slowest rate. */
  static final long ADJUST_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /**
   * What is fixed when a term begins.
   *
   * @param floorMs later than all former entries, because a {@link ReplicaClock} ignores a time that stands still
   */
  private record Term(long number, long begunNanos, long floorMs) {}

  private final NodeClock node;
  private final ReplicaClock replica;
  private final LongSupplier recordedLagMs;
  private final LongSupplier nextExpiryMs;
  private final Voters voters;
  private final TurnGuesses guesses = new TurnGuesses();
  private final ClockInvariants invariants = new ClockInvariants();
  private Term term = new Term(Long.MIN_VALUE, 0, 0);
  private ClockState state = ClockState.UNSET;
  private Reading reading; // of the log clock, once it is set
  private long withheldMs;
  private long measuredLagMs; // by the last median, once the clock is synced
  private Term waitingTerm; // the last term that has begun a wait of writes, or null

  /**
   * Creates a clock.
   *
   * @param replica what this node's replica has observed of the log clock
   * @param recordedLagMs the last lag that the replica has applied
   * @param nextExpiryMs when the replica's first value expires
   */
  public TermClock(NodeClock node, ReplicaClock replica, LongSupplier recordedLagMs, LongSupplier nextExpiryMs,
      Voters voters) {
    this.node = node;
    this.replica = replica;
    this.recordedLagMs = recordedLagMs;
    this.nextExpiryMs = nextExpiryMs;
    this.voters = voters;
  }

  /**
   * Returns the time of an entry that is proposed now, in milliseconds since 1970; 0 until the clock is set. The log
   * clock stands still in an entry with an earlier time.
   *
   * @param leaderTerm the term in which this node leads the shard; within a term the time never goes back
   */
  public synchronized long nowMs(long leaderTerm) {
    return advance(leaderTerm, node.nanos());
  }

  /** Returns whether the log clock runs. Until then it may jump ahead, which would end a new time to live early. */
  public synchronized boolean isSet(long leaderTerm) {
    advance(leaderTerm, node.nanos());
    return state.isSet();
  }

  /** Returns how much of an outage the log clock has left out when it was set in the present term. */
  public synchronized long withheldMs() {
    return withheldMs;
  }

  /**
   * Measures how far the log clock is behind the median; null while it is not set. When the median is lost, the log
   * clock runs with the monotonic one and so keeps its last lag, which the log may have yet to record. Before the
   * term's first median this returns {@link ClockRules#mostLagMs}.
   */
  public synchronized Long lagMs(long leaderTerm) {
    long nanos = node.nanos();
    long logMs = advance(leaderTerm, nanos);
    return state.isSet() ? measureLag(logMs, nanos) : null;
  }

  /** Returns the least that an unknown lag can be. Any majority has a correct clock, so its earliest is not ahead. */
  public synchronized long leastLagMs(long leaderTerm) {
    WallClocks clocks = wallClocks();
    if (!clocks.hasMajority()) {
      return 0;
    }
    long logMs = nowMs(leaderTerm);
    long leastMs = Math.max(0, clocks.earliestMs() - logMs);
    assert invariants.hasSurelyCome(logMs + leastMs, logMs, clocks);
    return leastMs;
  }

  /** Measures the lag if there is a median, and returns whether that has ever succeeded in the term. */
  public synchronized boolean hasHadMedian(long leaderTerm) {
    lagMs(leaderTerm);
    return state == SYNCED;
  }

  /** Returns the time up to which timers may run, or {@link Long#MAX_VALUE} once the clock is synced. */
  public synchronized long earliestMs(long leaderTerm) {
    long nanos = node.nanos();
    long logMs = advance(leaderTerm, nanos);
    if (state == SYNCED) {
      return Long.MAX_VALUE;
    }
    WallClocks clocks = wallClocks();
    long earliestMs = ClockRules.earliestMs(logMs, nanos - term.begunNanos(), clocks);
    assert invariants.limitedTimers(earliestMs, clocks);
    return earliestMs;
  }

  /** Returns whether no timer may be set yet, because the leader {@linkplain ClockRules#doubtsLag doubts} the lag. */
  public synchronized boolean doubtsLag(long leaderTerm) {
    return doubtsLag(leaderTerm, node.nanos());
  }

  private boolean doubtsLag(long leaderTerm, long nanos) {
    long timersMs = recordedTimersMs(advance(leaderTerm, nanos));
    if (state == SYNCED) {
      return false;
    }
    WallClocks clocks = wallClocks();
    boolean doubts = ClockRules.doubtsLag(timersMs, nanos - term.begunNanos(), clocks);
    assert invariants.doubted(doubts, timersMs, clocks);
    return doubts;
  }

  /** Returns whether a late median may shorten a delay that begins now. That danger has no time limit. */
  public synchronized boolean mayMissOutage(long leaderTerm) {
    long timersMs = recordedTimersMs(nowMs(leaderTerm));
    if (state == SYNCED) {
      return false;
    }
    WallClocks clocks = wallClocks();
    boolean mayMiss = ClockRules.mayMissOutage(timersMs, clocks);
    assert invariants.judgedDelay(mayMiss, timersMs, clocks);
    return mayMiss;
  }

  /**
   * Returns whether writes must wait for a median to date them: while the leader doubts the lag, for at most
   * {@link ClockRules#WRITE_PATIENCE_NANOS}. Terms that begin within {@link ClockRules#PATIENCE_NANOS} share one wait,
   * because leaders that reach no voter's clock pass the leadership around.
   */
  public synchronized boolean awaitsVoters(long leaderTerm) {
    long nanos = node.nanos();
    boolean doubts = doubtsLag(leaderTerm, nanos);
    if (doubts && (waitingTerm == null || term.begunNanos() - waitingTerm.begunNanos() >= ClockRules.PATIENCE_NANOS)) {
      waitingTerm = term;
    }
    boolean awaits = doubts && nanos - waitingTerm.begunNanos() < ClockRules.WRITE_PATIENCE_NANOS;
    if (!awaits) {
      on(Event.RELEASE);
    }
    assert invariants.judgedWrite(awaits, state);
    return awaits;
  }

  /** Returns the {@link EntryDate} of an entry that is proposed now, which is the median if there is one. */
  public synchronized long dateMs(long leaderTerm) {
    Long medianMs = voters.medianMs();
    if (medianMs != null) {
      return medianMs;
    }
    long nanos = node.nanos();
    long logMs = advance(leaderTerm, nanos);
    long timersMs = state.isSet() ? LogEntry.timersMs(logMs, measureLag(logMs, nanos)) : term.floorMs();
    long ownMs = node.wallMs();
    long dateMs = switch (state) {
      case UNSET, UNSYNCED -> EntryDate.NONE;
      case UNSET_SELF_DATING, UNSYNCED_SELF_DATING -> Math.max(timersMs, ownMs);
      case SYNCED -> timersMs;
    };
    assert invariants.dated(dateMs, timersMs, ownMs);
    return dateMs;
  }

  /**
   * Returns the time that a turn sees: that of timers, as it will be once the lag is recorded. Until the clock is
   * synced that time is a {@linkplain ClockRules#guessMs guess}.
   */
  public synchronized long turnMs(long leaderTerm) {
    long nanos = node.nanos();
    long logMs = advance(leaderTerm, nanos);
    long timersMs = state.isSet() ? comingTimersMs(logMs) : term.floorMs();
    if (state == SYNCED) {
      return Math.min(timersMs, dateMs(leaderTerm)); // or a rewind to before a turn's time would keep its write
    }
    WallClocks clocks = wallClocks();
    long guessMs = ClockRules.guessMs(state.isSet(), timersMs, clocks);
    guesses.add(guessMs, nanos);
    assert invariants.guessed(guessMs, timersMs, clocks);
    return guessMs;
  }

  /** Returns whether a guess of {@link #turnMs} has proved wrong. It reports each guess once. */
  public synchronized boolean takeWrongGuess(long leaderTerm) {
    assert invariants.keeps(guesses);
    if (guesses.isEmpty() || lagMs(leaderTerm) == null) {
      return false;
    }
    long nanos = node.nanos();
    boolean wrong = guesses.contradict(comingTimersMs(advance(leaderTerm, nanos)), nanos);
    if (wrong || state == SYNCED) {
      guesses.clear();
    }
    assert invariants.judgedGuesses(wrong, guesses);
    return wrong;
  }

  synchronized ClockState state() {
    return state;
  }

  /** Brings the log clock up to a moment and returns its time, or 0 if it cannot be set yet. */
  private long advance(long leaderTerm, long nanos) {
    assert Thread.holdsLock(this) || broken("the clock is used without its lock");
    if (leaderTerm != term.number()) {
      beginTerm(leaderTerm, nanos);
    }
    if (!state.isSet()) {
      startAfterOutage(nanos);
    } else if (nanos - reading.nanos() >= ADJUST_NANOS) {
      Long medianMs = voters.medianMs();
      reading = reading.towards(medianMs, nanos);
      assert invariants.slewed(reading, medianMs);
    }
    long logMs = state.isSet() ? Math.max(term.floorMs(), (long) reading.earliest(nanos)) : 0;
    assert invariants.isIn(leaderTerm, state, withheldMs) && invariants.advanced(logMs, nanos);
    return logMs;
  }

  private void beginTerm(long number, long nanos) {
    boolean isCurrent = replica.isCurrent(); // first, because another thread applies entries
    Reading last = replica.reading();
    term = new Term(number, nanos, (last == null ? 0 : (long) last.ms()) + 1);
    state = ClockState.UNSET;
    withheldMs = 0;
    if (isCurrent) {
      reading = last;
      on(Event.SET);
    }
    assert invariants.begunTerm(number, nanos, last, isCurrent);
  }

  private void startAfterOutage(long nanos) {
    Reading last = replica.reading();
    WallClocks clocks = wallClocks();
    long lagMs = recordedLagMs.getAsLong();
    long expiryMs = nextExpiryMs.getAsLong();
    Start start = ClockRules.start(last, nanos, nanos - term.begunNanos(), clocks, lagMs, expiryMs);
    assert invariants.started(start, last, nanos, clocks, lagMs, expiryMs);
    if (start != null) {
      reading = new Reading(start.logMs(), nanos);
      withheldMs = start.withheldMs();
      on(Event.SET);
    }
  }

  private long measureLag(long logMs, long nanos) {
    Long medianMs = voters.medianMs();
    if (medianMs != null) {
      measuredLagMs = medianMs - logMs;
      on(Event.MEASURE);
    }
    assert invariants.measured(measuredLagMs, medianMs, state);
    if (state == SYNCED) {
      return measuredLagMs;
    }
    WallClocks clocks = wallClocks();
    long mostMs = ClockRules.mostLagMs(logMs, nanos - term.begunNanos(), clocks);
    assert invariants.boundedLag(mostMs, clocks);
    return mostMs;
  }

  private void on(Event event) {
    ClockState next = state.after(event);
    assert next != null || broken("the event " + event + " meets a clock that is " + state);
    state = next == null ? state : next;
  }

  private long recordedTimersMs(long logMs) {
    return LogEntry.timersMs(logMs, recordedLagMs.getAsLong());
  }

  /** Returns the time of timers that the next write will meet, since that write waits for an unrecorded lag. */
  private long comingTimersMs(long logMs) {
    long recordedMs = recordedTimersMs(logMs);
    long measuredMs = logMs + measuredLagMs;
    boolean isUnrecorded = state == SYNCED && measuredMs - recordedMs >= ClockLagProposer.MAX_UNRECORDED_MS;
    long comingMs = isUnrecorded ? measuredMs : recordedMs;
    assert invariants.foresaw(comingMs, recordedMs);
    return comingMs;
  }

  private WallClocks wallClocks() {
    return WallClocks.of(node.wallMs(), voters.medianMs(), voters.knownMs(), voters.count());
  }
}
