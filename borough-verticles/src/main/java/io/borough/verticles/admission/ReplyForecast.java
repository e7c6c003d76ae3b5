package io.borough.verticles.admission;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.memory.MemoryPlan;
import io.borough.impl.probe.Probes;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;

/**
 * Limits the open requests of handlers or actors whose replies have found the node's budget full.
 *
 * <p>A handler that answers later is called for a whole burst before its first reply takes any capacity. Replies
 * without capacity are dropped, which wastes the work, and leaves an unknown outcome or ends an actor. So the size of
 * those replies is remembered, and further requests are refused while the replies to the open ones would take half of
 * the budget. The remembered size follows smaller replies quickly, and shrinks slowly with every reply that finds
 * capacity. It is forgotten when no such reply has come for two seconds: the open requests may be long polls with small
 * replies.
 *
 * <p>Thread: any.
 */
public final class ReplyForecast {
  private static final int AVERAGED_REPLIES = 8;
  private static final int SLOW_SHRINK = 128; // with the average: 1/1024 for each reply that fits
  private static final long REMEMBERED_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final Ticker ticker;
  private final AtomicLong expectedBytes = new AtomicLong(); // of a reply; 0 while nothing is limited
  private volatile long largeNanos; // when the last reply of at least the expected size was made

  /** Creates a forecast that limits nothing. */
  public ReplyForecast(Ticker ticker) {
    this.ticker = ticker;
  }

  /** Returns the failure of a request for which {@link #hasRoom} returns false. */
  public static BoroughException exhausted() {
    return ErrorCode.OVERLOADED.failure("the replies to the node's open requests will take as much memory as they may");
  }

  /** Notes a reply that is about to be counted in the budget. */
  public void replied(int bytes, ByteBudget budget) {
    boolean isFull = budget.isFull();
    if (isFull || expectedBytes.get() > 0) {
      if (bytes >= expectedBytes.get()) {
        largeNanos = ticker.nanos();
      }
      expectedBytes.updateAndGet(expected -> {
        long target = isFull ? bytes : Math.min(bytes, expected - expected / SLOW_SHRINK);
        long next = expected + (target - expected) / AVERAGED_REPLIES;
        return next <= ByteBudget.COUNTED_BYTES ? 0 : next;
      });
    }
  }

  /**
   * Returns whether a handler may be called for one more request.
   *
   * @param open returns the number of open requests; called only while they are limited
   */
  public boolean hasRoom(IntSupplier open, ByteBudget budget) {
    long expected = expectedBytes.get();
    if (expected > 0 && ticker.nanos() - largeNanos > REMEMBERED_NANOS) {
      expectedBytes.compareAndSet(expected, 0);
      return true;
    }
    return expected == 0 || open.getAsInt() * expected
        < Probes.limit("the bytes of expected replies", MemoryPlan.expectedReplyBytes(budget.maxBytes()), 4_096);
  }
}
