package io.borough.verticles.shard.time;

import io.borough.impl.async.NodeClock;
import io.borough.verticles.entry.EntryDate;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.shard.time.ReplicaClock.Reading;
import java.util.Collections;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The clock of a shard's log as its leader continues it: the time that the leader writes into each entry, by which
 * entries and sessions expire on every replica. Wrong clocks of single machines do not move it, nor do changes of
 * leader.
 *
 * <p>What holds for the times that leaders write into a log:
 *
 * <ol>
 *   <li>Between any two entries the clock goes on by the time that has passed, and at most one percent more. It follows
 *       the median of the voters' clocks only within that percent. So nothing expires early, however wrong they are.
 *   <li>A new leader goes on from the last entry that it has applied, as if it had led before. The time since then it
 *       has from its machine's even clock. If the replica applied that entry late, with the next heartbeat or because
 *       it had been down, the clock is behind by as much: what expires lives longer.
 *   <li>Only a replica that has applied no entry since it was opened asks for the time of day, as after a night
 *       without a cluster: it adds what has passed by the median of the voters' clocks. The log says how far its clock
 *       was behind that median ({@link io.borough.verticles.entry.LogEntry.SetClockLag}), so that this error is not
 *       taken for time that has passed. Neither the lag nor the median is exact, so the leader withholds up to
 *       {@link #START_ERROR_MS} if an entry could otherwise expire early.
 *   <li>When no majority agrees on the time of day, the clock goes on without it after a while. Then what expires lives
 *       longer by the time for which all replicas were down. A leader that has not obtained the time of day in its term
 *       says in the log that the lag is unknown, and how large it is at most.
 *   <li>If a majority's clocks are only seconds apart, the true time is between them. The log then says the lag behind
 *       the latest, from which delays begin, and timers run by the {@linkplain #earliestMs earliest}.
 * </ol>
 *
 * <p>Any thread.
 */
public final class TermClock {
  /** Tells what this node knows of the voters' clocks. */
  public interface Voters {
    /** Returns the median, or null while no majority agrees. */
    Long medianMs();

    /** Returns the time by each clock that is known. */
    List<Long> knownMs();

    /** Returns the number of voters. */
    int count();
  }

  /** How long a leader without a time waits for the voters to agree, and takes no value with a time to live. */
  static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** How long such a leader lets other writes wait. With an election, that fits into the default deadline of a call. */
  static final long WRITE_PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** By how much an outage may seem too long: the lag that the log need not say, and a second for the median. */
  static final long START_ERROR_MS = ClockLagProposer.MAX_UNRECORDED_MS + 1_000;

  private static final long DOUBT_MS = 500; // half of what a delay may be off by; the median may need the other half
  private static final long MAX_SPREAD_MS = 60_000; // by so much a delay may be longer, so that it need not be refused
  private static final long ADJUST_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private final NodeClock node;
  private final ReplicaClock replica;
  private final LongSupplier lagMs;
  private final LongSupplier nextExpiryMs;
  private final Voters voters;
  private long term = Long.MIN_VALUE;
  private long leastMs; // later than all former terms: replicas do not hear an entry in which the clock stands still
  private long withheldMs;
  private long begunNanos;
  private Long awaitedNanos; // when the last wait of writes for the voters began; null before the first
  private Reading reading; // null while the clock is not set
  private boolean blind; // whether nobody has told the time of day since the term began
  private Long knownLagMs; // by the last median of this term; null before the first
  private LongSummaryStatistics guesses = new LongSummaryStatistics(); // of turnMs, as distances from the even clock
  private boolean alone; // whether writes have gone on without the voters' clocks in this term

  /**
   * Creates a clock.
   *
   * @param replica what this node's replica has observed of the log's clock
   * @param lagMs how far the log's clock was behind the voters' median, as the log last said
   * @param nextExpiryMs when the replica's first entry expires
   */
  public TermClock(NodeClock node, ReplicaClock replica, LongSupplier lagMs, LongSupplier nextExpiryMs, Voters voters) {
    this.node = node;
    this.replica = replica;
    this.lagMs = lagMs;
    this.nextExpiryMs = nextExpiryMs;
    this.voters = voters;
  }

  /**
   * Returns the time of an entry that is proposed now, in milliseconds since 1970; 0 until the clock is set. The log's
   * clock stands still in an entry with an earlier time.
   *
   * @param leaderTerm the term in which this node leads the shard; within a term the time never goes back
   */
  public synchronized long nowMs(long leaderTerm) {
    long nanos = node.nanos();
    if (leaderTerm != term) {
      term = leaderTerm;
      begunNanos = nanos;
      blind = true;
      knownLagMs = null;
      alone = false;
      withheldMs = 0;
      reading = replica.isCurrent() ? replica.reading() : null;
      leastMs = replica.reading() == null ? 0 : (long) replica.reading().ms() + 1;
    }
    if (reading == null) {
      reading = begin(nanos);
    } else if (nanos - reading.nanos() >= ADJUST_NANOS) {
      reading = reading.towards(voters.medianMs(), nanos);
    }
    return reading == null ? 0 : Math.max(leastMs, (long) reading.earliest(nanos));
  }

  /** Returns the first reading of a replica that does not know how much time has passed, or null. */
  private Reading begin(long nanos) {
    Reading last = replica.reading();
    Long median = voters.medianMs();
    if (median == null && nanos - begunNanos < PATIENCE_NANOS) {
      return null;
    }
    double heardMs = last == null ? 0 : last.earliest(nanos);
    if (median != null) {
      double likelyMs = Math.max(heardMs, median - lagMs.getAsLong());
      withheldMs = last == null ? 0 : (long) Math.min(likelyMs - heardMs, uncoveredErrorMs(last.ms(), likelyMs));
      return new Reading(likelyMs - withheldMs, nanos);
    }
    return new Reading(last == null ? node.wallMs() : heardMs, nanos); // a log without entries may begin at any time
  }

  /**
   * Returns the part of {@link #START_ERROR_MS} that exceeds the percent by which an entry may be early. Every entry
   * lives through the outage, and until the first expiry; but after the outage, catching up a lag uses that percent.
   */
  private double uncoveredErrorMs(double lastMs, double likelyMs) {
    double fromMs = lastMs + START_ERROR_MS;
    double coveredMs = Math.max(ReplicaClock.MAX_SLEW * (likelyMs - fromMs),
        ReplicaClock.MAX_SLEW * (nextExpiryMs.getAsLong() - fromMs) - Math.max(0, lagMs.getAsLong()));
    return Math.max(0, START_ERROR_MS - Math.max(0, coveredMs));
  }

  /** Returns how much of an outage the clock has not counted when it was set in the present term. */
  public synchronized long withheldMs() {
    return withheldMs;
  }

  /**
   * Returns whether the clock has been set in a term. Until then it may jump ahead, so that nothing may be given a time
   * to live: it would end early.
   */
  public synchronized boolean isSet(long leaderTerm) {
    return nowMs(leaderTerm) != 0;
  }

  /**
   * Returns whether the voters have not told the time of day in a term, and a clock contradicts the lag that the log
   * says: this node's, or a later one, since this node's may have missed the same outage as the log's. The time by
   * which timers run may then jump ahead, so that none may be set. The doubt ends after {@link #PATIENCE_NANOS}.
   */
  public synchronized boolean doubtsLag(long leaderTerm) {
    long timersMs = LogEntry.timersMs(nowMs(leaderTerm), lagMs.getAsLong());
    return blind && node.nanos() - begunNanos < PATIENCE_NANOS
        && (Math.abs(node.wallMs() - timersMs) >= DOUBT_MS || isVoterAheadOf(timersMs)) && voters.medianMs() == null;
  }

  /**
   * Returns whether a clock that is still unknown may move the time of timers ahead, which would shorten a delay. That
   * has no time limit. Any majority has a correct clock, so the time holds if a majority has no later one. When all
   * clocks are known and yet give no median, no majority is correct, and there is nothing to wait for.
   */
  public synchronized boolean mayMissOutage(long leaderTerm) {
    return mayBeBehind(LogEntry.timersMs(nowMs(leaderTerm), lagMs.getAsLong()));
  }

  private boolean mayBeBehind(long timersMs) {
    if (!blind) {
      return false;
    }
    int known = voters.knownMs().size();
    return known < voters.count() && (known <= voters.count() / 2 || isVoterAheadOf(timersMs))
        && voters.medianMs() == null;
  }

  private boolean isVoterAheadOf(long timersMs) {
    return voters.knownMs().stream().anyMatch(clockMs -> clockMs - timersMs >= DOUBT_MS);
  }

  /**
   * Returns the time that a turn sees: that of timers, as it will be once the lag is recorded. Until the leader knows
   * the lag it guesses. If the log's clock {@linkplain #mayMissOutage may have missed an outage}, it takes the earliest
   * known one, because a workflow's time never goes back from a guess that was ahead.
   */
  public synchronized long turnMs(long leaderTerm) {
    long nowMs = nowMs(leaderTerm);
    long timersMs = nowMs == 0 ? leastMs : comingTimersMs(nowMs);
    if (knownLagMs != null) {
      return Math.min(timersMs, dateMs(leaderTerm)); // or a rewind to before a turn's time would keep its write
    }
    long clockMs = nowMs == 0 || mayBeBehind(timersMs) ? voters.knownMs().stream().reduce(node.wallMs(), Math::min) : 0;
    long guessMs = Math.max(timersMs, Objects.requireNonNullElse(voters.medianMs(), clockMs));
    guesses.accept(guessMs - TimeUnit.NANOSECONDS.toMillis(node.nanos()));
    return guessMs;
  }

  /** Returns whether a guess of {@link #turnMs} has proved wrong. It reports each guess once. */
  public synchronized boolean takeWrongGuess(long leaderTerm) {
    if (guesses.getCount() == 0 || lagMs(leaderTerm) == null) {
      return false;
    }
    long rightMs = comingTimersMs(nowMs(leaderTerm)) - TimeUnit.NANOSECONDS.toMillis(node.nanos());
    boolean wrong = rightMs - guesses.getMin() >= DOUBT_MS || guesses.getMax() - rightMs >= DOUBT_MS;
    if (wrong || knownLagMs != null) {
      guesses = new LongSummaryStatistics();
    }
    return wrong;
  }

  private long comingTimersMs(long nowMs) {
    long saidMs = LogEntry.timersMs(0, lagMs.getAsLong());
    boolean unrecorded = knownLagMs != null && knownLagMs - saidMs >= ClockLagProposer.MAX_UNRECORDED_MS;
    return nowMs + (unrecorded ? knownLagMs : saidMs);
  }

  /** Returns the time up to which timers may run without a median, or {@link Long#MAX_VALUE} if there was one. */
  public synchronized long earliestMs(long leaderTerm) {
    long nowMs = nowMs(leaderTerm);
    if (!blind) {
      return Long.MAX_VALUE;
    }
    LongSummaryStatistics clocks = closeClocks();
    return clocks == null ? nowMs : Math.max(nowMs, clocks.getMin());
  }

  /** Returns the clocks of a majority if they are close, and the leader has waited in vain for a median; or null. */
  private LongSummaryStatistics closeClocks() {
    LongSummaryStatistics clocks = voters.knownMs().stream().mapToLong(Long::longValue).summaryStatistics();
    return node.nanos() - begunNanos >= PATIENCE_NANOS && clocks.getCount() > voters.count() / 2
        && clocks.getMax() - clocks.getMin() <= MAX_SPREAD_MS ? clocks : null;
  }

  /**
   * Returns whether the leader {@linkplain #doubtsLag doubts} the time by which a write would be dated, and its term
   * began less than {@link #WRITE_PATIENCE_NANOS} ago. Terms that begin within {@link #PATIENCE_NANOS} share one wait,
   * because leaders that reach no voter's clock pass the leadership around.
   */
  public synchronized boolean awaitsVoters(long leaderTerm) {
    boolean doubts = doubtsLag(leaderTerm);
    if (doubts && (awaitedNanos == null || begunNanos - awaitedNanos >= PATIENCE_NANOS)) {
      awaitedNanos = begunNanos;
    }
    boolean awaits = doubts && node.nanos() - awaitedNanos < WRITE_PATIENCE_NANOS;
    alone |= blind && !awaits;
    return awaits;
  }

  /**
   * Returns the {@link EntryDate} of an entry that is proposed now: the voters' median. A leader that has had none
   * gives no date while writes wait for one, and then takes the later of its own clock and the log's.
   */
  public synchronized long dateMs(long leaderTerm) {
    Long median = voters.medianMs();
    if (median != null) {
      return median;
    }
    Long presentLagMs = lagMs(leaderTerm);
    long logMs = presentLagMs == null ? leastMs : LogEntry.timersMs(nowMs(leaderTerm), presentLagMs);
    if (!blind) {
      return logMs;
    }
    return alone ? Math.max(logMs, node.wallMs()) : EntryDate.NONE;
  }

  /**
   * Returns how many milliseconds the clock is behind the median of the voters' clocks, or null while it is not set.
   * When they cease to agree, the clock runs evenly and so keeps its last lag, which the log may have yet to record.
   * Before the term's first median it is the lag behind the latest clock, which is marked as
   * {@linkplain LogEntry#UNKNOWN_LAG_MS unknown} unless the clocks are close.
   */
  public synchronized Long lagMs(long leaderTerm) {
    long nowMs = nowMs(leaderTerm);
    Long median = voters.medianMs();
    blind &= median == null;
    if (nowMs == 0) {
      return null;
    }
    if (median != null) {
      knownLagMs = median - nowMs;
    }
    if (!blind) {
      return knownLagMs;
    }
    long mostMs = voters.knownMs().stream().reduce(node.wallMs(), Math::max) - nowMs;
    return closeClocks() == null ? LogEntry.UNKNOWN_LAG_MS + Math.max(0, mostMs) : mostMs;
  }

  /** Returns the least that an unknown lag can be. Any majority has a correct clock, so its earliest is not ahead. */
  public synchronized long leastLagMs(long leaderTerm) {
    List<Long> clocks = voters.knownMs();
    return clocks.size() > voters.count() / 2 ? Math.max(0, Collections.min(clocks) - nowMs(leaderTerm)) : 0;
  }

  /** Returns whether the voters have told the time of day in a term. */
  public synchronized boolean hasHadMedian(long leaderTerm) {
    return lagMs(leaderTerm) != null && !blind;
  }
}
