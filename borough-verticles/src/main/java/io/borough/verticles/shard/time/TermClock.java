package io.borough.verticles.shard.time;

import io.borough.impl.async.NodeClock;
import io.borough.impl.command.LogEntry;
import io.borough.verticles.shard.time.ReplicaClock.Reading;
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
 *   <li>A new leader goes on from the last entry that it has received, as if it had led before. The time since then it
 *       has from its machine's even clock. So an election changes nothing. If that entry came late, because the replica
 *       had been down, the clock is behind by as much: what expires lives longer.
 *   <li>Only a replica that has received no entry since it was opened asks for the time of day, as after a night
 *       without a cluster: it adds what has passed by the median of the voters' clocks. The log says how far its clock
 *       was behind that median ({@link io.borough.impl.command.LogEntry#SET_CLOCK_LAG}), so that this error is not
 *       taken for time that has passed. The lag is exact to a second, and so is the clock after such a start.
 *   <li>When no majority agrees on the time of day, the clock goes on without it after a while. Then what expires lives
 *       longer by the time for which all replicas were down. A leader that has not obtained the time of day in its term
 *       says in the log that the lag is unknown.
 * </ol>
 *
 * <p>Any thread.
 */
public final class TermClock {
  /** Tells the median of the voters' clocks, or null while no majority agrees. */
  public interface Voters {
    Long medianMs();
  }

  /** How long a leader without a time waits for the voters to agree, and takes no value with a time to live. */
  static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long ADJUST_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private final NodeClock node;
  private final ReplicaClock replica;
  private final LongSupplier lagMs;
  private final Voters voters;
  private long term = -1;
  private long begunNanos;
  private Reading reading; // null while the clock is not set
  private boolean blind; // whether nobody has told the time of day since the term began

  /**
   * Creates a clock.
   *
   * @param replica what this node's replica has observed of the log's clock
   * @param lagMs how far the log's clock was behind the voters' median, as the log last said
   */
  public TermClock(NodeClock node, ReplicaClock replica, LongSupplier lagMs, Voters voters) {
    this.node = node;
    this.replica = replica;
    this.lagMs = lagMs;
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
      reading = replica.isCurrent() ? replica.reading() : null;
    }
    if (reading == null) {
      reading = begin(nanos);
    } else if (nanos - reading.nanos() >= ADJUST_NANOS) {
      reading = reading.towards(voters.medianMs(), nanos);
    }
    return reading == null ? 0 : (long) reading.earliest(nanos);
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
      return new Reading(Math.max(heardMs, median - lagMs.getAsLong()), nanos);
    }
    return new Reading(last == null ? node.wallMs() : heardMs, nanos); // a log without entries may begin at any time
  }

  /**
   * Returns whether the clock has been set in a term. Until then it may jump ahead, so that nothing may be given a time
   * to live: it would end early.
   */
  public synchronized boolean isSet(long leaderTerm) {
    return nowMs(leaderTerm) != 0;
  }

  /**
   * Returns whether the voters have not told the time of day in a term, and this node's clock contradicts the lag that
   * the log says. The time by which timers run may then jump ahead, so that none may be set. After
   * {@link #PATIENCE_NANOS} the log is believed.
   */
  public synchronized boolean doubtsLag(long leaderTerm) {
    long timersMs = LogEntry.timersMs(nowMs(leaderTerm), lagMs.getAsLong());
    return blind && node.nanos() - begunNanos < PATIENCE_NANOS && ClockLagProposer.isWrong(timersMs, node.wallMs())
        && voters.medianMs() == null;
  }

  /**
   * Returns how many milliseconds the clock is behind the median of the voters' clocks, or null when either is not
   * known; {@link LogEntry#UNKNOWN_LAG_MS} when the voters have not told it in this term.
   */
  public synchronized Long lagMs(long leaderTerm) {
    long nowMs = nowMs(leaderTerm);
    Long median = voters.medianMs();
    blind &= median == null;
    if (nowMs == 0 || median == null) {
      return nowMs != 0 && blind ? LogEntry.UNKNOWN_LAG_MS : null;
    }
    return median - nowMs;
  }
}
