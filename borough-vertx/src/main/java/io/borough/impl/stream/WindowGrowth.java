package io.borough.impl.stream;

import io.borough.impl.topology.BusId;

/**
 * What one stream's window has beyond its base, so that the window follows the stream's reader.
 *
 * <p>A round lasts until the reader has consumed one window. The window doubles after a quick round in which the
 * reader has caught up. So it holds what passes in a few milliseconds: neither a trickle nor a slow network makes it
 * grow, and its frames do not queue for long before those of other streams.
 *
 * <p>The window shrinks while a round is overdue, and after a round in which the reader has never caught up. It shrinks
 * by one of eight consumed frames. So the writer goes on at nearly the reader's pace, and a source with an idle timeout
 * is read nearly as often as with a fixed window.
 *
 * <p>Thread: the stream's context, but {@link #close} on any.
 */
final class WindowGrowth {
  /** Longer than a round trip within a region, and too short for a person to notice. */
  static final long QUICK_NANOS = 10_000_000;
  /** A quick round may take twice as long when its window has doubled. */
  static final long OVERDUE_NANOS = 2 * QUICK_NANOS;

  private static final int SHRINK_EVERY = 8; // frames

  private final GrowthPool pool;
  private final BusId peer;
  private final long maxWindowBytes;
  private volatile long bytes; // borrowed from the pool
  private boolean closed;
  private long roundNanos; // when the round began
  private long roundBytes;
  private boolean caughtUp; // in this round
  private boolean shrinking;
  private long shrinkingFrames;
  private boolean hasGrown; // ever

  WindowGrowth(GrowthPool pool, BusId peer, long maxWindowBytes, long nowNanos) {
    this.pool = pool;
    this.peer = peer;
    this.maxWindowBytes = maxWindowBytes;
    this.roundNanos = nowNanos;
  }

  /** Returns the bytes that the window has beyond its base. */
  long bytes() {
    return bytes;
  }

  /**
   * Returns the least credit that is worth a message. A shrinking window grants in smaller steps, which makes up
   * for much of what it withholds.
   */
  long leastGrant(long baseBytes) {
    return shrinking && hasGrown ? baseBytes / 4 : Math.max(baseBytes / 2, (baseBytes + bytes) / 4);
  }

  /**
   * Counts a consumed frame, and changes the window.
   *
   * @param cost the frame's {@link SendCredit#cost}
   * @param wasLast whether no further frame waits for the reader
   */
  void consumed(int cost, boolean wasLast, long baseBytes, long nowNanos) {
    long window = baseBytes + bytes;
    long tookNanos = nowNanos - roundNanos;
    caughtUp |= wasLast;
    shrinking |= tookNanos > OVERDUE_NANOS;
    if (bytes > 0 && (shrinking || window > maxWindowBytes) && ++shrinkingFrames % SHRINK_EVERY == 0) {
      shrink(cost); // a whole frame, because a writer cuts its buffers to fit odd credit
    }
    roundBytes += cost;
    if (roundBytes >= window) {
      if (caughtUp && tookNanos <= QUICK_NANOS && window < maxWindowBytes) {
        grow(Math.min(window, maxWindowBytes - window));
      }
      shrinking = !caughtUp || tookNanos > OVERDUE_NANOS;
      caughtUp = false;
      roundNanos = nowNanos;
      roundBytes = 0;
    }
  }

  /** Gives everything back, because the stream takes no further frame. Its unread frames are counted by themselves. */
  synchronized void close() {
    closed = true;
    shrink(bytes);
  }

  private synchronized void grow(long wanted) {
    if (!closed) {
      bytes += pool.borrow(peer, wanted);
      hasGrown |= bytes > 0;
    }
  }

  private synchronized void shrink(long atMost) {
    long count = Math.min(bytes, atMost);
    if (count > 0) {
      bytes -= count;
      pool.giveBack(peer, count);
    }
  }
}
