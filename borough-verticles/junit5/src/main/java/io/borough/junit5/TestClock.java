package io.borough.junit5;

import io.borough.impl.async.NodeClock;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;

/**
 * The time of a {@link BoroughCluster}: the machine's, plus what the test has skipped. It keeps running by itself.
 *
 * <p>Timers, delayed messages, the rates of tasks, the pauses after failed attempts, times to live and a turn's {@code
 * now()} follow this clock on all nodes. Deadlines, elections and the eviction of idle actors do not. <b>Nor do the
 * timers of Vert.x, {@code System.currentTimeMillis()} and {@code Instant.now()}.</b>
 *
 * <p>Thread: the test's, except for {@link #now}.
 */
public final class TestClock {
  private static final Duration MAX_SKIPPED = Duration.ofDays(36_500); // nanoseconds in a long last 292 years

  private final BoroughCluster cluster;
  private volatile long skippedMs;

  TestClock(BoroughCluster cluster) {
    this.cluster = cluster;
  }

  /** {@return the time on all nodes} */
  public Instant now() {
    return Instant.ofEpochMilli(System.currentTimeMillis() + skippedMs);
  }

  /**
   * Skips time in one jump, as if all nodes had slept. Returns when what has become due has run: entries have expired,
   * timers have had their turns, and messages and tasks have ended. Work that fails has had an attempt. Shards without
   * a majority catch up when they have one again.
   *
   * <p>Work that is due already ends before the jump. Open calls and running tasks get two seconds for that. Those that
   * stay open continue after the jump, and are not awaited. Nor are tasks that a pause, a {@code RetryLater} or the
   * cluster's rate still keeps from beginning. One jump earns at most a second of that rate, or one attempt.
   *
   * @param duration 0 or more, rounded up to milliseconds; a cluster skips at most a hundred years
   * @throws AssertionError when due work does not end in time; the message names it
   */
  public void advance(Duration duration) {
    requireSkippable(duration);
    cluster.record("advance the clock by " + duration);
    jump(duration);
  }

  /**
   * Skips time in several jumps, each as {@link #advance(Duration)} does. A timer that repeats, periodic or by cron,
   * runs once in a jump, and a timer that a jump's work sets counts from the end of that jump.
   *
   * @param duration the sum of the jumps
   * @param step the longest jump; 1 ms or more
   */
  public void advance(Duration duration, Duration step) {
    requireSkippable(duration);
    if (step.compareTo(Duration.ofMillis(1)) < 0) {
      throw new IllegalArgumentException("the step is " + step + ", and not 1 ms or more");
    }
    cluster.record("advance the clock by " + duration + " in steps of " + step);
    for (Duration left = duration; left.compareTo(Duration.ZERO) > 0; left = left.minus(step)) {
      jump(left.compareTo(step) < 0 ? left : step);
    }
  }

  private void requireSkippable(Duration duration) {
    if (duration.isNegative() || duration.compareTo(MAX_SKIPPED.minusMillis(skippedMs)) > 0) {
      throw new IllegalArgumentException("the clock advances by 0 to 100 years in all, and not by " + duration);
    }
  }

  private void jump(Duration duration) {
    boolean isIdle = cluster.prepareJump();
    long fromMs = isIdle ? 0 : now().toEpochMilli(); // a task that is still due then has waited for its name's limits
    skip(duration);
    cluster.awaitDue(fromMs);
  }

  /** Skips time, and waits for nothing. */
  void skip(Duration duration) {
    skippedMs += duration.plusNanos(999_999).toMillis();
  }

  /** Returns the clock of the nodes. Both of its times jump, because a log follows the time of day only slowly. */
  NodeClock ofNodes() {
    return new NodeClock() {
      @Override
      public long wallMs() {
        return System.currentTimeMillis() + skippedMs;
      }

      @Override
      public long nanos() {
        return System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(skippedMs);
      }
    };
  }
}
