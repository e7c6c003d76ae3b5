package io.borough.verticles.shard.task;

import io.borough.options.TaskOptions;

/**
 * A pause and the cluster's limits for one name of tasks. Thread: any.
 *
 * @param rate how many attempts the cluster begins in a period, or 0 when no rate is set
 * @param periodMs that period; ignored without a rate
 * @param running how many attempts the cluster runs at once, or 0 when that is not set
 */
public record TaskSetting(boolean paused, int rate, long periodMs, int running) {
  /** Sets nothing. */
  public static final TaskSetting NONE = new TaskSetting(false, 0, 0, 0);

  /** Returns whether the rate earns less than one attempt in a second, and so perhaps none during a restart. */
  boolean isSlow() {
    return rate > 0 && periodMs > 1_000L * rate;
  }

  /** Returns what is in force if this is an operator's setting: each of its limits replaces that of the code. */
  public TaskSetting over(TaskOptions code) {
    return new TaskSetting(paused, rate > 0 ? rate : code.getClusterRate(),
        rate > 0 ? periodMs : code.getClusterRatePeriod().toMillis(), running > 0 ? running : code.getClusterRunning());
  }
}
