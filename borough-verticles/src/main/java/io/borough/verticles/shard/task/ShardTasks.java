package io.borough.verticles.shard.task;

import io.borough.TaskInfo;
import io.borough.impl.message.task.TaskMessages;
import io.borough.impl.message.task.TaskMessages.DueTask;
import io.borough.impl.message.task.TaskMessages.StoredTask;
import io.borough.impl.message.task.TaskMessages.TaskPosition;
import io.borough.verticles.shard.term.LedTerm;
import io.borough.verticles.shard.term.TermDriver;
import io.borough.verticles.statemachine.task.QueueChanges;
import io.borough.verticles.statemachine.task.TaskTotals;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Runs the tasks of one shard during one term: the attempts of each name that this node has a function for, and the
 * turns of their outcomes. The tasks of other names wait.
 *
 * <p>Thread: the event loop.
 */
final class ShardTasks implements TermDriver.Work {
  private final LedTerm led;
  private final TaskFunctions functions;
  private final Function<String, TaskSlots> slots;
  private final TaskMetrics metrics;
  private final OutcomeTurns outcomes;
  private final Map<String, TaskAttempts> names = new HashMap<>();

  /**
   * Begins a term.
   *
   * @param slots returns the node's slots of a name that has a function
   */
  ShardTasks(LedTerm led, TaskFunctions functions, Function<String, TaskSlots> slots, TaskMetrics metrics,
      Executor eventLoop) {
    this.led = led;
    this.functions = functions;
    this.slots = slots;
    this.metrics = metrics;
    this.outcomes = new OutcomeTurns(led, metrics);
    led.store().onTasks(changes -> changed(changes, eventLoop)); // before the first read
  }

  /** Runs on the store's thread. Only the removal of a task that blocks is worth a hand-over. */
  private void changed(QueueChanges changes, Executor eventLoop) {
    List<StoredTask> removed = changes.removed().stream().filter(task -> functions.blocks().test(task.name())).toList();
    if (!removed.isEmpty() || !changes.started().isEmpty() || !changes.added().isEmpty()) {
      eventLoop.execute(() -> {
        removed.forEach(task -> attemptsOf(task.name()).removed(task));
        changes.started().forEach(this::started);
        changes.added().forEach(this::added);
      });
    }
  }

  @Override
  public LedTerm led() {
    return led;
  }

  @Override
  public void end() {
    led.store().onTasks(null);
    names.values().forEach(TaskAttempts::end);
    outcomes.end();
  }

  @Override
  public void poll() {
    Map<String, TaskTotals> totals = led.store().taskTotals();
    // A queue whose last task was removed may still wait for slots.
    Stream.concat(totals.keySet().stream(), List.copyOf(names.keySet()).stream()).distinct().map(this::attemptsOf)
        .filter(Objects::nonNull).forEach(TaskAttempts::poll);
    if (!totals.isEmpty() || !names.isEmpty()) { // a shard that has had no task is not read
      outcomes.poll();
    }
  }

  private void started(DueTask task) {
    TaskAttempts attempts = attemptsOf(task.task().name());
    if (attempts != null) {
      attempts.started(task);
    }
  }

  private void added(String queue, TaskPosition first) {
    TaskAttempts attempts = attemptsOf(queue);
    if (attempts != null) {
      attempts.cursor().include(first);
      attempts.proceed();
    } else if (queue.equals(TaskMessages.OUTCOMES)) {
      outcomes.cursor().include(first);
      outcomes.proceed();
    }
  }

  /** Returns the attempts of a queue, or null when this node has no function for it. */
  private TaskAttempts attemptsOf(String queue) {
    return functions.options().apply(queue) == null ? null : names.computeIfAbsent(queue,
        name -> new TaskAttempts(led, name, functions, slots.apply(name), outcomes, metrics));
  }

  TaskInfo.State stateOf(StoredTask task) {
    TaskAttempts attempts = attemptsOf(task.queue());
    return task.ended() ? TaskInfo.State.ENDED : attempts == null ? TaskInfo.State.NO_FUNCTION
        : attempts.isRunning(task) ? TaskInfo.State.RUNNING : TaskInfo.State.WAITING;
  }

  TaskMetrics.Gauges measure(long longestWaitMs) {
    TaskMetrics.Gauges sum = TaskMetrics.Gauges.NONE;
    for (Map.Entry<String, TaskTotals> queue : led.store().taskTotals().entrySet()) {
      TaskAttempts attempts = attemptsOf(queue.getKey());
      long tasks = queue.getValue().tasks();
      long stuck = queue.getValue().stuck();
      if (attempts == null && tasks > 0 && !queue.getKey().equals(TaskMessages.OUTCOMES)) {
        metrics.lacksFunction(queue.getKey());
      }
      sum = sum.plus(attempts != null
          ? new TaskMetrics.Gauges(Math.max(0, tasks - attempts.running()), stuck, 0,
              attempts.isPaused() ? 0 : attempts.cursor().lateMs(longestWaitMs))
          : new TaskMetrics.Gauges(tasks, stuck, queue.getKey().equals(TaskMessages.OUTCOMES) ? 0 : tasks, 0));
    }
    return sum;
  }

  /** Measures the due tasks. A cursor may point at a task that was cancelled since, so the store must have some. */
  TaskBacklog backlog(long longestWaitMs) {
    TaskBacklog sum = TaskBacklog.NONE;
    for (Map.Entry<String, TaskTotals> queue : led.store().taskTotals().entrySet()) {
      String name = queue.getKey();
      TaskAttempts attempts = attemptsOf(name);
      if (name.equals(TaskMessages.OUTCOMES)) {
        sum = sum.plus(new TaskBacklog(0, "", outcomes.lateMs(longestWaitMs)));
      } else if (attempts != null && queue.getValue().tasks() > attempts.running()
          && slots.apply(name).hasNoSetting()) {
        sum = sum.plus(new TaskBacklog(attempts.cursor().lateMs(longestWaitMs), name, 0));
      }
    }
    return sum;
  }

  /** Adds the tasks that wait to the load of each name. */
  void addTo(Map<String, TaskLoad> loads, long longestWaitMs) {
    led.store().taskTotals().forEach((name, totals) -> {
      TaskAttempts attempts = attemptsOf(name);
      if (attempts != null) {
        loads.put(name, loads.getOrDefault(name, slots.apply(name).load())
            .plus(Math.max(0, totals.tasks() - attempts.running()), attempts.cursor().lateMs(longestWaitMs)));
      } else if (totals.tasks() > 0 && !name.equals(TaskMessages.OUTCOMES)) {
        loads.put(name, loads.getOrDefault(name, TaskLoad.NONE).plus(totals.tasks(), 0));
      }
    });
  }
}
