package io.borough.verticles.statemachine.task;

/**
 * How many tasks one queue of a shard has.
 *
 * @param stuck those among them that have failed {@value io.borough.Timer#STUCK_FAILURES} times or more
 */
public record TaskTotals(long tasks, long stuck) {
  /** The totals of a queue without tasks. */
  public static final TaskTotals NONE = new TaskTotals(0, 0);

  /** Returns the sum of two totals. */
  public TaskTotals plus(TaskTotals other) {
    return new TaskTotals(tasks + other.tasks, stuck + other.stuck);
  }
}
