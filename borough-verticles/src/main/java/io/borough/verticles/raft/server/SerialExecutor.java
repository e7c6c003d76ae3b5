package io.borough.verticles.raft.server;

import io.borough.verticles.logging.EscapingLogger;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;

/**
 * Runs tasks one after another, in the order given, on threads of a pool that many such executors share.
 *
 * <p>Thread: any may add tasks. Bound: the caller's, which limits the tasks that it has in flight.
 */
public final class SerialExecutor implements Executor {
  private static final Logger LOG = EscapingLogger.of(SerialExecutor.class);

  private final Executor pool;
  private final Queue<Runnable> tasks = new ArrayDeque<>(); // guarded by itself, as is running
  private boolean running;

  public SerialExecutor(Executor pool) {
    this.pool = pool;
  }

  /**
   * Queues a task. What it throws is logged, and the tasks behind it run.
   *
   * @throws RejectedExecutionException when the pool is shut down or gets no thread; the task then never runs
   */
  @Override
  public void execute(Runnable task) {
    synchronized (tasks) {
      tasks.add(task);
      if (running) {
        return;
      }
      running = true;
    }
    try {
      pool.execute(this::run);
    } catch (RejectedExecutionException | OutOfMemoryError e) { // the error when the machine has no thread left
      synchronized (tasks) {
        tasks.remove(task);
        running = false;
      }
      throw new RejectedExecutionException(e.getMessage(), e);
    }
  }

  private void run() {
    while (true) {
      Runnable task;
      synchronized (tasks) {
        task = tasks.poll();
        if (task == null) {
          running = false;
          return;
        }
      }
      try {
        task.run();
      } catch (RuntimeException | Error e) {
        LOG.error("A task has failed; those behind it go on", e);
      }
    }
  }
}
