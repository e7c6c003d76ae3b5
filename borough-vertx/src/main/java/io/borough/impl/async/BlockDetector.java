package io.borough.impl.async;

import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Judges from samples whether the current task of a {@link SharedThread} has blocked. It counts samples and reads no
 * clock, so that a pause of the whole process does not look like a blocked task.
 *
 * <p>Thread: any that holds the shared thread's lock.
 */
final class BlockDetector {
  /** The pause while tasks end quickly. Each sample wakes the monitor, which costs the calls processor time. */
  static final long CALM_SAMPLE_NANOS = 5_000_000;
  /** The pause while a task waits or lasts, so that the counts below are milliseconds. */
  private static final long SAMPLE_NANOS = 1_000_000;
  /** The pause after a blocked thread was found. It doubles with each sample, so many such threads are found soon. */
  private static final long FIRST_SAMPLE_NANOS = 1 << 15;
  /** A shorter wait, as for a logger's lock, does not let a task overlap with others. */
  private static final int PARKED_SAMPLES = 10;
  /** For so many samples after a blocked thread was found, every wait counts. */
  private static final int ALERT_SAMPLES = 100;
  /** A thread that waits in native code is runnable, so its CPU time is compared after each such number of samples. */
  private static final int CPU_SAMPLES = 250;
  private static final long IDLE_CPU_NANOS = 1_000_000;
  /** A call has at least these, because a pause of the process or another call may have used up its time. */
  private static final int LATE_SAMPLES = 250;
  /** Of a task that computes, if others may run beside it. Loading classes takes less. */
  private static final int RUNNING_SAMPLES = 2_000;

  private final ReentrantLock lock;
  private final long maxRunningMs;
  private boolean concurrent; // others run beside a task that computes
  private int calmSamples = ALERT_SAMPLES; // since a blocked thread was found
  private int parkedSamples; // in a row
  private int taskSamples; // of the current task
  private long cpuNanos = -1; // of the current task's thread at the last comparison; -1 for none
  private Thread measured; // whose CPU time the next sample needs, or null; only the monitor uses this
  private long measuredNanos = -1; // that time; only the monitor uses this

  /** What a sample has found. */
  enum Verdict {
    RUNS,
    BLOCKED,
    OVERDUE
  }

  /**
   * Creates a detector.
   *
   * @param lock of the shared thread, a wait for which does not count
   * @param maxRunningMs how long a task without a deadline may compute
   */
  BlockDetector(ReentrantLock lock, long maxRunningMs) {
    this.lock = lock;
    this.maxRunningMs = maxRunningMs;
  }

  /** From now on, a task that has computed for about two seconds counts as blocked. */
  void allowConcurrency() {
    concurrent = true;
  }

  void nextTask() {
    taskSamples = 0;
    cpuNanos = -1;
  }

  boolean hasRunLong() {
    return taskSamples >= LATE_SAMPLES;
  }

  long pauseNanos() {
    return calmSamples == ALERT_SAMPLES && parkedSamples == 0 && taskSamples <= 1 ? CALM_SAMPLE_NANOS
        : Math.min(SAMPLE_NANOS, FIRST_SAMPLE_NANOS << Math.min(calmSamples, Byte.SIZE));
  }

  /** Reads the CPU time that the next sample needs. Thread: the monitor, without the lock. */
  void measure() {
    measuredNanos = measured == null ? -1 : cpuNanosOf(measured);
    measured = null;
  }

  /**
   * Takes one sample.
   *
   * @param thread of the current task; null when no task runs that may block
   * @param deadline of that task, or null
   */
  Verdict sample(Thread thread, Deadline deadline) {
    calmSamples = Math.min(calmSamples + 1, ALERT_SAMPLES);
    parkedSamples = thread != null && isParked(thread) ? parkedSamples + 1 : 0;
    if (thread == null) {
      return Verdict.RUNS;
    }
    taskSamples++;
    boolean overdue = hasRunLong() && (deadline == null ? taskSamples >= maxRunningMs : deadline.hasPassed());
    if (parkedSamples >= (calmSamples < ALERT_SAMPLES ? 1 : PARKED_SAMPLES) || overdue
        || concurrent && taskSamples >= RUNNING_SAMPLES || waitsInNativeCode(thread)) {
      calmSamples = 0;
      parkedSamples = 0;
      return overdue ? Verdict.OVERDUE : Verdict.BLOCKED;
    }
    return Verdict.RUNS;
  }

  /** Returns whether a thread, which may be null, waits for a monitor, a lock, a queue or the like. */
  boolean isAtLock(Thread thread) {
    return thread != null && isParked(thread)
        && (thread.getState() == Thread.State.BLOCKED || LockSupport.getBlocker(thread) != null);
  }

  private boolean isParked(Thread thread) {
    // In this order: a thread that is parked at this lock has joined its queue before.
    return thread.getState() != Thread.State.RUNNABLE && !lock.hasQueuedThread(thread);
  }

  private boolean waitsInNativeCode(Thread thread) {
    if (taskSamples % CPU_SAMPLES != 0) {
      measured = (taskSamples + 1) % CPU_SAMPLES == 0 ? thread : null;
      return false;
    }
    long beforeNanos = cpuNanos;
    cpuNanos = measuredNanos;
    return beforeNanos >= 0 && cpuNanos >= beforeNanos && cpuNanos - beforeNanos < IDLE_CPU_NANOS;
  }

  /** Returns the CPU time of a platform thread or of a virtual thread's present carrier; -1 when it is unknown. */
  private static long cpuNanosOf(Thread thread) {
    Thread carrier = thread.isVirtual() ? carrierOf(thread) : thread;
    try {
      return carrier == null ? -1 : ManagementFactory.getThreadMXBean().getThreadCpuTime(carrier.threadId());
    } catch (UnsupportedOperationException | LinkageError e) { // the JVM lacks the clock or the module
      return -1;
    }
  }

  /** Java names the carrier of a virtual thread only in {@code toString}. */
  private static Thread carrierOf(Thread virtual) {
    String description = virtual.toString();
    String name = description.substring(description.lastIndexOf('@') + 1);
    ThreadGroup root = Thread.currentThread().getThreadGroup();
    while (root.getParent() != null) {
      root = root.getParent();
    }
    Thread[] all = new Thread[2 * root.activeCount()];
    return Arrays.stream(all, 0, root.enumerate(all)).filter(each -> each.getName().equals(name)).findAny()
        .orElse(null);
  }
}
