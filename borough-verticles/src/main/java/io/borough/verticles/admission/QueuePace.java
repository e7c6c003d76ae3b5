package io.borough.verticles.admission;

/**
 * Measures how fast a queue moves, and so estimates the wait at its end. The time between two begun calls includes
 * whatever holds the queue up: a blocked thread, an asynchronous call, the log, or other work.
 *
 * <p>The estimate is 0 until the queue has stood for a second, and it is forgotten when the queue is empty. So a burst
 * is not refused on a guess, and no refusal outlasts its cause. Thread: its owner's.
 */
public final class QueuePace {
  private RecentMean gaps; // null while nothing has waited since the last call began
  private long lastNanos;

  /**
   * Notes that the call of a request from the queue has begun. A refused request must not count, because it takes no
   * time.
   *
   * @param waiting the requests that are still in the queue
   */
  public void begun(int waiting, long nowNanos) {
    if (waiting == 0) {
      forget();
    } else if (gaps == null) {
      gaps = new RecentMean(nowNanos);
    } else {
      gaps.add(nowNanos - lastNanos, nowNanos);
    }
    lastNanos = nowNanos;
  }

  /** Notes that the queue is empty. */
  public void forget() {
    gaps = null;
  }

  /** Returns how long a request will wait behind a number of others; 0 when that is not known. */
  public long waitNanos(int ahead) {
    return gaps == null ? 0 : ahead * gaps.nanos();
  }
}
