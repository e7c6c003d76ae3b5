package io.borough.verticles.shard.time;

import io.borough.impl.topology.ShardId;
import io.borough.verticles.entry.LogEntry;
import java.util.function.LongFunction;

/** A shard to whose log this node may add entries of its own, as long as it leads the shard. Thread: the event loop. */
public interface LedShard {
  /** Returns whether this node leads the shard, and may add entries of its own. */
  boolean mayPropose();

  /**
   * Returns whether timers and tasks may write too, as {@code WriteHandler.poll} has found it last: not to a full disk,
   * not while a restored cluster rests, and not while the shard is untrimmed.
   */
  boolean mayWrite();

  /** Returns whether this node has just begun to lead, and serves nobody until it has removed what has expired. */
  boolean isExpiring();

  /** See {@link io.borough.verticles.statemachine.ShardStore#nextExpiryMs}. */
  long nextExpiryMs();

  /** Returns the shard's number. */
  ShardId shard();

  /** See {@link io.borough.verticles.statemachine.ShardStore#nextTimerMs}. */
  long nextTimerMs();

  /** Returns the log's clock at the last entry that was applied. */
  long appliedMs();

  /** See {@link io.borough.verticles.statemachine.ShardStore#clockLagMs}. */
  long appliedClockLagMs();

  /** Returns the time that an entry gets which is proposed now; see {@link TermClock#nowMs}. */
  long clockMs();

  /** See {@link TermClock#withheldMs}. */
  long withheldMs();

  /** Returns how far the log's clock is behind the voters' clocks, or null; see {@link TermClock#lagMs}. */
  Long clockLagMs();

  /** Returns the time by which timers run. A lag that the log says too large does not have them run early. */
  default long timersMs() {
    long saidMs = appliedClockLagMs();
    Long lagMs = clockLagMs();
    return LogEntry.timersMs(clockMs(), lagMs == null ? saidMs : Math.min(saidMs, lagMs));
  }

  /** Returns whether {@link #timersMs} may jump ahead, when a median of the clocks comes or its lag is recorded. */
  boolean mayTimersBeBehind();

  /**
   * Proposes an entry.
   *
   * @param encoder returns the entry with the given clock
   * @param ended called once, when the entry was applied or has failed
   */
  void propose(LongFunction<byte[]> encoder, Runnable ended);
}
