package io.borough.impl.stream;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Contexts;
import io.borough.impl.async.Ticker;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * The deadline of a request with an idle timeout, which the progress of its streams moves. The caller and the handler
 * each have one, and the streams' own messages keep the two in step.
 *
 * <p>Thread: any.
 */
public final class IdleDeadline {
  private final Ticker ticker;
  private final long idleNanos;
  private final long firstNanos;
  private final AtomicInteger flowing = new AtomicInteger();
  private volatile long progressNanos;
  private volatile long timer = -1; // no timer: Vert.x counts them from 0

  /**
   * Begins the idle time.
   *
   * @param firstNanos the deadline that the request has without progress
   */
  public IdleDeadline(Ticker ticker, long idleMs, long firstNanos) {
    this.ticker = ticker;
    this.idleNanos = TimeUnit.MILLISECONDS.toNanos(idleMs);
    this.firstNanos = firstNanos;
    this.progressNanos = ticker.nanos();
  }

  /** Returns the deadline of the reply. It precedes the first deadline only while a stream is open. */
  public long nanos() {
    long stalledNanos = progressNanos + idleNanos;
    return flowing.get() > 0 || stalledNanos - firstNanos > 0 ? stalledNanos : firstNanos;
  }

  /** Returns the whole milliseconds until the streams count as stalled, or 0. */
  private long untilStalledMs() {
    return Math.max(0, TimeUnit.NANOSECONDS.toMillis(progressNanos + idleNanos - ticker.nanos()));
  }

  /** Calls back once on a context when the streams stall before they have ended. */
  public void onStall(Context context, Future<?> ended, Consumer<BoroughException> stalled) {
    check(context, ended, stalled);
    ended.onComplete(done -> context.owner().cancelTimer(timer));
  }

  private void check(Context context, Future<?> ended, Consumer<BoroughException> stalled) {
    if (ended.isComplete()) {
      return;
    }
    long leftMs = untilStalledMs();
    if (leftMs > 0) {
      timer = Contexts.setTimer(context, leftMs, fired -> check(context, ended, stalled));
    } else {
      stalled.accept(ErrorCode.STREAM_RESET.failure(
          "the request's streams made no progress for idleTimeoutMs = " + TimeUnit.NANOSECONDS.toMillis(idleNanos)));
    }
  }

  /** Restarts the idle time. */
  public void progress() {
    progressNanos = ticker.nanos();
  }

  /** Notes that a stream has begun to flow. */
  void opened() {
    progress();
    flowing.incrementAndGet();
  }

  /** Notes that such a stream has ended. The end of a stalled stream gives the request no further time. */
  void closed() {
    if (untilStalledMs() > 0) {
      flowing.decrementAndGet();
    }
  }
}
