package io.borough.verticles.raft.time;

/**
 * The clock of one shard's log: the time that a leader writes into each entry, by which entries and sessions expire on
 * every replica.
 */
public interface LogClock {
  /**
   * Returns the time of an entry that is proposed now, in milliseconds since 1970; 0 until the clock is set. The log's
   * clock stands still in an entry with an earlier time.
   *
   * @param term the term in which this node leads the shard; within a term the time never goes back
   */
  long nowMs(long term);

  /**
   * Returns whether the clock has been set in a term. Until then it may jump ahead, so that nothing may be given a time
   * to live: it would end early.
   */
  boolean isSet(long term);

  /**
   * Returns how many milliseconds the clock is behind the median of the voters' clocks, or null when either is not
   * known; {@link io.borough.impl.command.LogEntry#UNKNOWN_LAG_MS} when the voters have not told it in this term.
   */
  Long lagMs(long term);
}
