package io.borough.verticles.shard.replica;

import io.borough.impl.async.Ticker;
import io.borough.impl.probe.Probes;
import io.borough.verticles.logging.EscapingLogger;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Runs the tasks that open and delete groups, each on a thread of its own. A disk that hangs may hold such a task for
 * ever, and the node's other groups must open meanwhile.
 *
 * <p>Thread: the event loop. Bounds: {@value #MAX_RUNNING} tasks at once, and one for each group. A task that has run
 * for {@link #LIMIT_NANOS} is late: another may run in its place, and its group stays busy until it ends.
 */
final class GroupTasks {
  /** 4: opening is half computing and half waiting for the disk, and the groups that are open need their share. */
  static final int MAX_RUNNING = 4;

  /** 25 s: less than a caller waits, so that the caller gets the reason. */
  static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(25);

  private static final Logger LOG = EscapingLogger.of(GroupTasks.class);

  private final Executor eventLoop;
  private final Ticker ticker;
  private final BiConsumer<String, Runnable> threads;
  private final Map<UUID, Task> byGroup = new HashMap<>(); // those that run and those that wait
  private final Queue<Task> waiting = new ArrayDeque<>();
  private int running; // without the late ones

  /** Creates the runner. */
  GroupTasks(Executor eventLoop, Ticker ticker, BiConsumer<String, Runnable> threads) {
    this.eventLoop = eventLoop;
    this.ticker = ticker;
    this.threads = threads;
  }

  private static final class Task {
    private final UUID group;
    private final Supplier<Runnable> work;
    private final Runnable late;
    private long begunNanos;
    private boolean isLate;
    private boolean runs;

    Task(UUID group, Supplier<Runnable> work, Runnable late) {
      this.group = group;
      this.work = work;
      this.late = late;
    }
  }

  /** Returns whether a task of this group runs or waits. */
  boolean isBusy(UUID group) {
    return byGroup.containsKey(group);
  }

  /**
   * Runs a task as soon as fewer than {@value #MAX_RUNNING} run. The group must not be busy.
   *
   * @param work may block, and must not throw; returns what to do then on the event loop, where the group is free again
   * @param late called at every {@link #poll} for as long as the task is late
   */
  void start(UUID group, Supplier<Runnable> work, Runnable late) {
    Task task = new Task(group, work, late);
    byGroup.put(group, task);
    waiting.add(task);
    next();
  }

  private void next() {
    while (running < Probes.limit("the groups that open at once", MAX_RUNNING, 1) && !waiting.isEmpty()) {
      Task task = waiting.element();
      try {
        threads.accept("raft-" + task.group, () -> run(task));
      } catch (OutOfMemoryError e) {
        LOG.warn("Group {} waits, because the machine has no thread left: {}", task.group, e.getMessage());
        return; // until the next poll
      }
      waiting.remove();
      running++;
      task.runs = true;
      task.begunNanos = ticker.nanos();
    }
  }

  /** Runs on the task's thread. */
  private void run(Task task) {
    Runnable then = task.work.get();
    eventLoop.execute(() -> {
      byGroup.remove(task.group);
      if (!task.isLate) {
        running--;
      }
      next();
      then.run();
    });
  }

  /** Finds late tasks. Call it a few times a second. */
  void poll() {
    for (Task task : byGroup.values().toArray(new Task[0])) {
      if (task.runs && !task.isLate && ticker.nanos() - task.begunNanos > LIMIT_NANOS) {
        LOG.warn("Group {}: its files take longer than {} s to open or to delete; other groups go on", task.group,
            TimeUnit.NANOSECONDS.toSeconds(LIMIT_NANOS));
        task.isLate = true;
        running--;
      }
      if (task.isLate) {
        task.late.run();
      }
    }
    next();
  }
}
