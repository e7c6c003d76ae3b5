package io.borough.impl.async;

import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Runs tasks one at a time on the threads that bring them, for an object without a context. No thread waits: one that
 * finds another thread at work leaves its task to that thread. Thread: any.
 */
public final class SerialRunner {
  private final Queue<Runnable> tasks = new ArrayDeque<>(2); // guarded by this
  private volatile Thread working; // or null

  /** Runs a task, at once if the calling thread is within another task. */
  public void run(Runnable task) {
    if (working == Thread.currentThread()) {
      task.run();
    } else {
      runLater(task);
    }
  }

  /** Runs a task after those that have come before it, and so at once if there are none. */
  public void runLater(Runnable task) {
    synchronized (this) {
      tasks.add(task);
      if (working != null) {
        return;
      }
      working = Thread.currentThread();
    }
    runAll();
  }

  private void runAll() {
    for (Runnable task = next(); task != null; task = next()) {
      try {
        task.run();
      } catch (RuntimeException | Error e) {
        runAll(); // other threads rely on this one
        throw e;
      }
    }
  }

  private synchronized Runnable next() {
    if (tasks.isEmpty()) {
      working = null;
    }
    return tasks.poll();
  }
}
