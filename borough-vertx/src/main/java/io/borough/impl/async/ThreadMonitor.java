package io.borough.impl.async;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;

/**
 * Samples each {@link SharedThread} of the process that has tasks. It is a platform thread, because virtual threads
 * that compute can occupy all carriers. It ends when it has had nothing to sample for a while.
 *
 * <p>Thread: any.
 */
final class ThreadMonitor {
  private static final long IDLE_NANOS = 5_000_000_000L;
  private static final Set<SharedThread> WATCHED = ConcurrentHashMap.newKeySet();

  private static Thread monitor; // null while it does not run; guarded by the class

  private ThreadMonitor() {}

  /**
   * Samples a shared thread until it asks to be {@linkplain #forget forgotten}.
   *
   * @return false when the machine has no thread left for the monitor, so that the caller must ask again
   */
  static synchronized boolean watch(SharedThread thread) {
    WATCHED.add(thread);
    if (monitor != null) {
      LockSupport.unpark(monitor);
      return true;
    }
    Thread started = Thread.ofPlatform().name("borough-thread-monitor").daemon().inheritInheritableThreadLocals(false)
        .unstarted(ThreadMonitor::run);
    started.setContextClassLoader(null);
    try {
      started.start();
      monitor = started;
    } catch (OutOfMemoryError e) { // the JVM has logged it
      forget(thread);
    }
    return monitor != null;
  }

  /** Returns the real time, in which the monitor works. */
  static long nanos() {
    return System.nanoTime();
  }

  static void forget(SharedThread thread) {
    WATCHED.remove(thread);
  }

  private static void run() {
    while (!WATCHED.isEmpty() || awaitWork()) {
      long pauseNanos = BlockDetector.CALM_SAMPLE_NANOS;
      for (SharedThread each : WATCHED) {
        try {
          pauseNanos = Math.min(pauseNanos, each.sample());
        } catch (OutOfMemoryError e) {
          // the next sample may succeed, and without this thread no blocked task would be found again
        }
      }
      for (long until = System.nanoTime() + pauseNanos; pauseNanos > 0; pauseNanos = until - System.nanoTime()) {
        LockSupport.parkNanos(pauseNanos); // a new thread to watch does not shorten the samples of the others
      }
    }
  }

  /** Returns false if the monitor has ended. */
  private static boolean awaitWork() {
    LockSupport.parkNanos(IDLE_NANOS);
    synchronized (ThreadMonitor.class) {
      monitor = WATCHED.isEmpty() ? null : monitor;
      return monitor != null;
    }
  }
}
