package io.borough.impl.async;

import io.vertx.core.Context;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Tasks that any thread adds and one event loop runs. All tasks that have gathered run in one tick.
 *
 * <p>Bounded by its callers, which count calls and one-way messages.
 */
public final class EventLoopMailbox {
  private static final int MAX_A_TICK = 8_192; // then other tasks of the loop run

  private final Context context;
  private final Runnable afterTick;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private volatile boolean closed;

  /**
   * A queue.
   *
   * @param afterTick runs on the loop after the tasks of a tick
   */
  public EventLoopMailbox(Context context, Runnable afterTick) {
    this.context = context;
    this.afterTick = afterTick;
  }

  /** Adds a task, which never runs at once. Thread: any. */
  public void add(Runnable task) {
    tasks.add(task);
    schedule();
  }

  /** Drops every task from now on. */
  public void close() {
    closed = true;
  }

  public boolean isClosed() {
    return closed;
  }

  private void schedule() {
    if (scheduled.compareAndSet(false, true)) {
      context.runOnContext(tick -> drain());
    }
  }

  private void drain() {
    scheduled.set(false);
    if (closed) {
      tasks.clear();
      return;
    }
    try {
      Runnable task;
      for (int i = 0; i < MAX_A_TICK && (task = tasks.poll()) != null; i++) {
        run(task);
      }
      afterTick.run();
    } finally { // Vert.x reports a failure of the last step; the other tasks still have to run
      if (!tasks.isEmpty()) {
        schedule();
      }
    }
  }

  private void run(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException e) { // the other tasks and what follows a tick have callers that wait
      Contexts.reportException(context, e);
    }
  }
}
