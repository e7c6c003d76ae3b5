package io.borough.testing;

import io.borough.impl.async.NodeClock;
import io.borough.impl.async.Ticker;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The time for which this process has run: the machine's time without the stalls of the whole process. A deadline on
 * it, such as the five seconds of a request, does not pass because the machine was suspended or had no processor free.
 *
 * <p>A thread of its own wakes every few milliseconds. Of a longer gap between two wakes only the beginning counts.
 * So the values fall behind {@link System#nanoTime}, and must not be compared with it. Thread: any.
 */
public final class RunningTime {
  /** The running time as a node's ticker. */
  public static final Ticker TICKER = RunningTime::nanos;

  /** The running time as the clock of a node's log. Its time of day falls behind the machine's with each stall. */
  public static final NodeClock CLOCK = new NodeClock() {
    private final long startMs = System.currentTimeMillis();
    private final long startNanos = System.nanoTime();

    @Override
    public long wallMs() {
      return startMs + TimeUnit.NANOSECONDS.toMillis(nanos() - startNanos);
    }

    @Override
    public long nanos() {
      return RunningTime.nanos();
    }
  };

  private static final long WAKE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final long COUNTED_NANOS = TimeUnit.MILLISECONDS.toNanos(60); // of one gap
  private static final long REMEMBERED_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final Queue<Wake> BEFORE_STALLS = new ConcurrentLinkedQueue<>(); // the oldest first

  private static volatile Wake last = new Wake(System.nanoTime(), 0);

  /** A wake of the thread at a time of the machine, with the sum of the stalls until then. */
  record Wake(long atNanos, long stalledNanos) {
    /** Returns the wake that follows this one at a time of the machine. */
    Wake next(long nowNanos) {
      return new Wake(nowNanos, stalledNanos + Math.max(0, nowNanos - atNanos - COUNTED_NANOS));
    }

    long runningNanos() {
      return atNanos - stalledNanos;
    }
  }

  static {
    Thread thread = new Thread(RunningTime::watch, "running-time");
    thread.setDaemon(true);
    thread.start();
  }

  private RunningTime() {
  }

  /** Returns the running time in nanoseconds since any origin. */
  public static long nanos() {
    return last.next(System.nanoTime()).runningNanos();
  }

  /** Returns how much of the last milliseconds of the machine's time, up to a minute, the process was stalled. */
  public static long stalledMsOfLast(long ms) {
    Wake latest = last;
    Wake now = latest.next(System.nanoTime());
    long fromNanos = now.atNanos() - TimeUnit.MILLISECONDS.toNanos(ms);
    Wake first = BEFORE_STALLS.stream().filter(wake -> wake.atNanos() - fromNanos >= -COUNTED_NANOS).findFirst()
        .orElse(latest);
    return TimeUnit.NANOSECONDS.toMillis(now.stalledNanos() - first.stalledNanos());
  }

  private static void watch() {
    while (true) {
      LockSupport.parkNanos(WAKE_NANOS);
      Wake next = last.next(System.nanoTime());
      if (next.stalledNanos() > last.stalledNanos()) {
        BEFORE_STALLS.removeIf(wake -> next.atNanos() - wake.atNanos() > REMEMBERED_NANOS);
        BEFORE_STALLS.add(last);
      }
      last = next;
    }
  }
}
