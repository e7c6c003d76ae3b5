package io.borough.verticles.node;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Judges from readings of {@link ProcessorTimes} which threads limit a node: each has used nearly a whole processor
 * for some time, while other processors were idle. Pure. Bound: the threads of the last reading.
 */
final class ThreadShares {
  /** 85: the garbage collector's pauses keep a thread that never waits below 100. */
  private static final int BUSY_PERCENT = 85;
  /** With less than half a processor to spare, more threads would gain little. */
  private static final int IDLE_PERCENT = 50;
  /** 30 s, as for the other lags: a burst or a replica that catches up needs no operator. */
  private static final long LASTING_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** Stands for the time before the first reading. */
  static final ThreadShares NONE = new ThreadShares(0, new ProcessorTimes(0, 0, 0, Map.of()), Map.of());

  private final long nanos;
  private final ProcessorTimes times;
  private final Map<Long, Share> shares;

  /** A thread's use of a processor between the last two readings, and for how long it has been the limit. */
  private record Share(int percent, long limitingNanos) {}

  private ThreadShares(long nanos, ProcessorTimes times, Map<Long, Share> shares) {
    this.nanos = nanos;
    this.times = times;
    this.shares = shares;
  }

  /** Returns the shares after a further reading, which is later than the last one. */
  ThreadShares after(long nowNanos, ProcessorTimes now) {
    long elapsedNanos = nowNanos - nanos;
    Map<Long, Share> next = new TreeMap<>();
    now.threadNanos().forEach((thread, usedNanos) -> {
      Long before = times.threadNanos().get(thread);
      if (before != null) {
        int percent = (int) Math.min(100, 100 * (usedNanos - before) / elapsedNanos);
        boolean limits = percent >= BUSY_PERCENT && 100 * idleNanos(now, elapsedNanos) / elapsedNanos >= IDLE_PERCENT;
        next.put(thread, new Share(percent, limits ? shareOf(thread).limitingNanos() + elapsedNanos : 0));
      }
    });
    return new ThreadShares(nowNanos, now, next);
  }

  /** A container may use fewer processors than its machine has idle, and other processes may use those that it has. */
  private long idleNanos(ProcessorTimes now, long elapsedNanos) {
    long unusedNanos = now.processors() * elapsedNanos - (now.processNanos() - times.processNanos());
    return now.idleNanos() == 0 ? unusedNanos : Math.min(unusedNanos, now.idleNanos() - times.idleNanos());
  }

  /** Returns how much of one processor a thread has used between the last two readings; 0 if one lacks the thread. */
  int percentOf(long thread) {
    return shareOf(thread).percent();
  }

  /** Returns whether a thread limits the node. */
  boolean limits(long thread) {
    return shareOf(thread).limitingNanos() >= LASTING_NANOS;
  }

  private Share shareOf(long thread) {
    return shares.getOrDefault(thread, new Share(0, 0));
  }
}
