package io.borough.impl.async;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;

/**
 * Samples each {@link SharedThread} of the process that has tasks. It is a platform thread, because virtual threads
 * that compute can occupy all carriers. It ends when it has had nothing to sample for a while.
 *
 * <p>Thread: any.
 */
public final class ThreadMonitor {
  static final long SAMPLE_NANOS = 1_000_000;
  private static final long IDLE_NANOS = 5_000_000_000L;
  private static final Set<SharedThread> WATCHED = ConcurrentHashMap.newKeySet();

  private static Thread monitor; // null while it does not run; guarded by the class

  private ThreadMonitor() {}

  /** Samples a shared thread until it asks to be {@linkplain #forget forgotten}. */
  static synchronized void watch(SharedThread thread) {
    WATCHED.add(thread);
    if (monitor == null) {
      monitor = Thread.ofPlatform().name("borough-thread-monitor").daemon().inheritInheritableThreadLocals(false)
          .unstarted(ThreadMonitor::run);
      monitor.setContextClassLoader(null);
      monitor.start();
    } else {
      LockSupport.unpark(monitor);
    }
  }

  static void forget(SharedThread thread) {
    WATCHED.remove(thread);
  }

  /** Returns the threads of tasks that have held up or left their shared thread, and do not wait. */
  public static List<Thread> computing() {
    return WATCHED.stream().flatMap(each -> each.longRunning().stream()).filter(Objects::nonNull)
        .filter(each -> each.getState() == Thread.State.RUNNABLE).toList();
  }

  private static void run() {
    while (!WATCHED.isEmpty() || awaitWork()) {
      long pauseNanos = SAMPLE_NANOS;
      for (SharedThread each : WATCHED) {
        pauseNanos = Math.min(pauseNanos, each.sample());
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
