package io.borough.verticles.kit;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Has a client wait a little before its next operation.
 *
 * <p>Clients that never wait take all of a small machine for as long as a test lasts, and show no more. While the test
 * waits for a process to start, they wait longer and leave the processors to that start.
 */
public final class Pace {
  private static final int SLOWDOWN = 10;
  private static final AtomicInteger STARTS = new AtomicInteger();

  private Pace() {}

  /** Runs a task after a pause, on a thread that all clients share: it must not block. */
  public static void after(long ms, Runnable task) {
    after(ms, SLOWDOWN, task);
  }

  private static void after(long ms, int pauses, Runnable task) {
    CompletableFuture.delayedExecutor(ms, TimeUnit.MILLISECONDS, Runnable::run).execute(() -> {
      if (pauses > 1 && STARTS.get() > 0) {
        after(ms, pauses - 1, task);
      } else {
        task.run();
      }
    });
  }

  /** Waits for a process to start. The clients have their full pace again as soon as this returns. */
  public static <T> T duringStart(Supplier<T> wait) {
    STARTS.incrementAndGet();
    try {
      return wait.get();
    } finally {
      STARTS.decrementAndGet();
    }
  }
}
