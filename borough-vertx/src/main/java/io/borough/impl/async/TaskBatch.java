package io.borough.impl.async;

import io.netty.channel.EventLoop;
import io.vertx.core.Context;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;

/**
 * Gathers tasks for event loops, so that each loop is woken once for many. A loop runs its tasks in the order in which
 * they were added, each on its own context.
 *
 * <p>What these tasks send on is gathered too: the receivers are {@linkplain #wake woken} after the last task.
 * Otherwise a receiver would wake for each message, and send a frame for each reply.
 *
 * <p>It serves bursts of turns in many partitions, whose hand-overs between threads {@code HandOversTest} counts.
 *
 * <p>Thread: the one that adds the tasks, which must call {@link #flush} before it hands the same loops anything else.
 */
public final class TaskBatch {
  /** What the first task sends on waits for the others, which may run the application's code. */
  static final int MAX_TASKS = 32;

  private static final ThreadLocal<Running> RUNNING = new ThreadLocal<>();

  private final Map<EventLoop, List<Task>> gathered = new LinkedHashMap<>();

  private record Task(Context context, Runnable work) {}

  private record Running(EventLoop loop, Set<Runnable> wakeUps) {}

  /**
   * Adds a task, which never runs at once.
   *
   * @return false when the caller must post the task itself: the context runs on a worker or on virtual threads, or
   *     its Vert.x is closing
   */
  public boolean offer(Context context, Runnable work) {
    EventLoop loop = Contexts.eventLoop(context);
    if (!context.isEventLoopContext() || loop.isShuttingDown()) {
      return false;
    }
    List<Task> tasks = gathered.computeIfAbsent(loop, first -> new ArrayList<>());
    tasks.add(new Task(context, work));
    if (tasks.size() == MAX_TASKS) {
      post(loop, gathered.remove(loop));
    }
    return true;
  }

  /** Hands each loop the tasks that were added for it. */
  public void flush() {
    gathered.forEach(TaskBatch::post);
    gathered.clear();
  }

  /**
   * Wakes the receiver of a queue to which the caller has added: after the last task of the batch that the calling
   * thread runs, or at once outside of one. Thread: any.
   *
   * @param wakeUp the same object at every call for one queue
   */
  public static void wake(Runnable wakeUp) {
    Running batch = RUNNING.get();
    if (batch != null && batch.loop.inEventLoop()) { // simulated loops share one thread
      batch.wakeUps.add(wakeUp);
    } else {
      wakeUp.run();
    }
  }

  private static void post(EventLoop loop, List<Task> tasks) {
    try {
      loop.execute(() -> run(loop, tasks));
    } catch (RejectedExecutionException e) {
      return; // the loop has ended since the tasks were added; the other loops must still get theirs
    }
  }

  /** Dispatches each task by itself, so that Vert.x reports its failure, and times it alone for a blocked thread. */
  private static void run(EventLoop loop, List<Task> tasks) {
    Context first = tasks.get(0).context;
    if (tasks.size() == 1) {
      Contexts.dispatch(first, tasks.get(0).work, Runnable::run);
      return;
    }
    Running outer = RUNNING.get(); // that of a preempted loop in a simulation, or null
    Running batch = new Running(loop, new LinkedHashSet<>());
    RUNNING.set(batch);
    try {
      tasks.forEach(task -> Contexts.dispatch(task.context, task.work, Runnable::run));
    } finally {
      RUNNING.set(outer);
      batch.wakeUps.forEach(wakeUp -> Contexts.dispatch(first, wakeUp, Runnable::run));
    }
  }
}
