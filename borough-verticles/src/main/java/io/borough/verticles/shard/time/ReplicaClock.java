package io.borough.verticles.shard.time;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.async.NodeClock;

/**
 * The log's clock as one replica has observed it: the time of the last entry, and when the replica applied that entry.
 *
 * <p>An entry that came late counts as if it were new. Then the replica is behind, and never ahead of the log's clock.
 *
 * <p>Threads: one at a time calls {@link #heard}; any thread may read.
 */
public final class ReplicaClock {
  /** How much faster or slower than the machine's monotonic clock a log's clock may run. */
  static final double MAX_SLEW = 0.01;

  private static final double MS = 1_000_000;

  /** A time of the log's clock and when it was, by the machine's monotonic clock. */
  record Reading(double ms, long nanos) {
    /** Returns the time to which the clock goes on at the least. */
    double earliest(long nowNanos) {
      return ms + (1 - MAX_SLEW) * (nowNanos - nanos) / MS;
    }

    /**
     * Returns a later reading, which is as near to a wanted time as the clock may have gone since this one.
     *
     * @param wantedMs null when no time is wanted: then the clock runs with the monotonic one
     */
    Reading towards(Long wantedMs, long nowNanos) {
      double passedMs = (nowNanos - nanos) / MS;
      double latest = ms + (1 + MAX_SLEW) * passedMs;
      double next = wantedMs == null ? ms + passedMs : Math.max(earliest(nowNanos), Math.min(latest, wantedMs));
      return new Reading(next, nowNanos);
    }
  }

  private final NodeClock node;
  private volatile Reading reading; // null while no entry had a time
  private volatile boolean current;

  public ReplicaClock(NodeClock node) {
    this.node = node;
  }

  /**
   * Notes the log's time after something was applied.
   *
   * @param isNew whether the replica got the entry since it was opened. Then it knows the clock from now on, without
   *     the time of day
   */
  public void heard(long nextMs, boolean isNew) {
    Reading last = reading;
    boolean wasCurrent = current;
    if (nextMs > (last == null ? 0 : last.ms())) { // the time stands still in the entries of an unset clock
      reading = new Reading(nextMs, node.nanos());
      current |= isNew;
    }
    assert reading == last || reading.ms() > (last == null ? 0 : last.ms())
        || broken("a replica's clock goes from " + last + " to " + reading);
    assert current == (wasCurrent || isNew && reading != last)
        || broken("a replica's clock must be current exactly from its first new time on");
  }

  /** Returns the last reading, or null when no entry of the log had a time. */
  Reading reading() {
    return reading;
  }

  /** Returns whether this replica has received an entry since it was opened, and so knows how much time has passed. */
  boolean isCurrent() {
    return current;
  }
}
