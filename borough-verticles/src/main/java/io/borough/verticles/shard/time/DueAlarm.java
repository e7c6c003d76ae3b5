package io.borough.verticles.shard.time;

import io.borough.impl.async.Scheduler;
import io.borough.impl.invariant.OwnerThread;
import io.borough.options.RaftOptions;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Wakes a driver for work that becomes due between two polls. Later work costs no timer, because a poll finds it.
 *
 * <p>Thread: the event loop.
 *
 * @param <Q> names a queue of work
 */
public final class DueAlarm<Q> {
  private static final long MIN_WATCH_MS = 50;

  private final Scheduler scheduler;
  private final long pollMs;
  private final Map<Q, Long> plannedMs = new LinkedHashMap<>(); // the earliest time for which a timer is set
  private final OwnerThread owner = new OwnerThread();

  public DueAlarm(Scheduler scheduler, long pollMs) {
    this.scheduler = scheduler;
    this.pollMs = pollMs;
  }

  /** Returns the time between two polls. The polls also watch the leadership, four times in an election timeout. */
  public static long pollMs(RaftOptions options) {
    return Math.min(options.getPollMs(), Math.max(MIN_WATCH_MS, options.getElectionTimeoutMs() / 4));
  }

  /**
   * Returns whether the first work of a queue is due.
   *
   * @param askAgain called when the work should have become due, if that is before the next poll
   */
  public boolean isDue(Q queue, long dueMs, long nowMs, Runnable askAgain) {
    assert owner.isCurrent();
    if (dueMs > nowMs && dueMs <= nowMs + pollMs && dueMs < plannedMs.getOrDefault(queue, Long.MAX_VALUE)) {
      plannedMs.put(queue, dueMs);
      scheduler.after(dueMs - nowMs, () -> {
        plannedMs.remove(queue, dueMs);
        askAgain.run();
      });
    }
    return dueMs <= nowMs;
  }
}
