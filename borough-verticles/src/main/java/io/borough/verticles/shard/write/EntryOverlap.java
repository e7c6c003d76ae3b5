package io.borough.verticles.shard.write;

import io.borough.impl.probe.Probes;
import java.util.function.LongSupplier;

/**
 * Decides whether a small entry leaves while others of its shard are in flight.
 *
 * <p>That saves time only where an entry mostly waits for the network: behind a busy processor or disk, the further
 * entry would wait too, and delay the one after it. So the shard's entries must all take {@value #FAR_MS} ms or more,
 * and the round trip to a majority must be half of the last one's time. The entries are then spread over that time,
 * because one that followed at once would carry only the second write of a burst.
 *
 * <p>It serves moderate rates between distant nodes, where it spends processor time to lower the latency.
 *
 * <p>Thread: the event loop, except {@link #isNetworkSlow}.
 *
 * @see "docs/internals/decisions/0003-group-commit.md"
 */
public final class EntryOverlap {
  private static final long FAR_MS = 2;
  private static final int SMOOTHING = 256; // entries

  private final long farNanos = Probes.limit("the time of an entry that others overlap", FAR_MS, 0) * 1_000_000;
  private final LongSupplier roundTripNanos;
  private long leastNanos; // falls to an entry's time at once, and rises slowly
  private volatile long lastNanos; // the time of the last entry; 0 when no entry is to overlap

  /** Creates the decision of one shard, given its round trip, which a busy or cold node overestimates. */
  public EntryOverlap(LongSupplier roundTripNanos) {
    this.roundTripNanos = roundTripNanos;
  }

  /** Notes the time from an entry's proposal until it was applied, and whether the node is {@link WriteLoad busy}. */
  void applied(long tookNanos, boolean busy) {
    leastNanos = Math.min(tookNanos, leastNanos + (tookNanos - leastNanos) / SMOOTHING);
    boolean pays = !busy && leastNanos >= farNanos && tookNanos <= 2 * Math.min(leastNanos, roundTripNanos.getAsLong());
    lastNanos = pays ? tookNanos : 0;
  }

  /** Returns whether entries may overlap. */
  boolean isNetworkSlow() {
    return lastNanos > 0;
  }

  /**
   * Returns whether a further entry is due. None follows an overdue entry, since a write that stays queued for want of
   * a quorum fails with a known outcome.
   *
   * @param oldestNanos for how long the oldest entry has been in flight
   */
  boolean isDue(long oldestNanos, int inFlight, int maxInFlight) {
    return dueInNanos(oldestNanos, inFlight, maxInFlight) <= 0 && oldestNanos < 2 * lastNanos;
  }

  /** Returns the time until a further entry {@linkplain #isDue is due}; 0 or less when waiting does not make it due. */
  long dueInNanos(long oldestNanos, int inFlight, int maxInFlight) {
    return lastNanos * inFlight / (maxInFlight + 1) - oldestNanos;
  }
}
