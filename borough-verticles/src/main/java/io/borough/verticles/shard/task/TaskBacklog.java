package io.borough.verticles.shard.task;

/**
 * How far the tasks of some shards are behind, without the names that an operator has paused or limited. Thread: any.
 *
 * @param attemptsMs for how long the oldest task has waited for its attempt
 * @param name the stored name of that task, or empty
 * @param resultsMs for how long the oldest stored result has waited for the end of its turn
 */
public record TaskBacklog(long attemptsMs, String name, long resultsMs) {
  /** Stands for no due task. */
  static final TaskBacklog NONE = new TaskBacklog(0, "", 0);

  TaskBacklog plus(TaskBacklog other) {
    TaskBacklog later = other.attemptsMs > attemptsMs ? other : this;
    return new TaskBacklog(later.attemptsMs, later.name, Math.max(resultsMs, other.resultsMs));
  }
}
