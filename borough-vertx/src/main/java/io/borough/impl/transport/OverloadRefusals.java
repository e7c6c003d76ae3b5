package io.borough.impl.transport;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Counts what a node refuses with {@code OVERLOADED}, whichever bound was reached. The messenger and the gateway report
 * every failure that they answer with, so a new bound needs no counter of its own.
 *
 * <p>Thread: any. Bound: a count for each second of the window.
 */
public final class OverloadRefusals {
  /** 60 s: the window of {@link #lasting}. */
  public static final int WINDOW_SECONDS = 60;
  /** 5: a node that has stalled refuses what has piled up within a second or two, and is healthy afterwards. */
  private static final int MIN_SECONDS = 5;
  /** Accepted work that is refused comes again, and shows as a lag. A late status has its own report. */
  private static final Set<MessageType> UNCOUNTED =
      EnumSet.of(MessageType.FIRE_TIMER, MessageType.DELIVER, MessageType.END_TASK, MessageType.STATUS_REQUEST);

  private final Ticker ticker;
  private final long startNanos;
  private final long[] counts = new long[WINDOW_SECONDS];
  private final long[] seconds = new long[WINDOW_SECONDS]; // that of each count, since the start
  private long total;

  public OverloadRefusals(Ticker ticker) {
    this.ticker = ticker;
    this.startNanos = ticker.nanos();
  }

  /**
   * Counts a failure with which this node answers, if it is a refusal for overload. A failure that names a call is only
   * passed on: the node that has refused that call has counted it.
   */
  public void note(Throwable failure) {
    if (failure instanceof BoroughException known && known.code() == ErrorCode.OVERLOADED && known.call().isEmpty()) {
      count();
    }
  }

  /** Counts the failure of a message as {@link #note(Throwable)} does, unless the refusal only paces accepted work. */
  public void note(MessageType type, BoroughException failure) {
    if (!UNCOUNTED.contains(type)) {
      note(failure);
    }
  }

  private synchronized void count() {
    long now = second();
    int slot = Math.floorMod(now, WINDOW_SECONDS);
    counts[slot] = seconds[slot] == now ? counts[slot] + 1 : 1;
    seconds[slot] = now;
    total++;
  }

  /** Returns the refusals since the node's start. */
  public synchronized long total() {
    return total;
  }

  /** Returns the refusals of the window if several of its seconds had some, and otherwise 0. */
  public synchronized long lasting() {
    long now = second();
    long sum = 0;
    int withRefusals = 0;
    for (int slot = 0; slot < WINDOW_SECONDS; slot++) {
      if (counts[slot] > 0 && now - seconds[slot] < WINDOW_SECONDS) {
        sum += counts[slot];
        withRefusals++;
      }
    }
    return withRefusals >= MIN_SECONDS ? sum : 0;
  }

  private long second() {
    return TimeUnit.NANOSECONDS.toSeconds(ticker.nanos() - startNanos);
  }
}
