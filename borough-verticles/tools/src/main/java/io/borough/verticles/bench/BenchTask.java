package io.borough.verticles.bench;

import io.borough.Payload;
import io.borough.Task;
import io.borough.TaskFunction;
import io.borough.options.TaskOptions;
import io.vertx.core.Future;

/** The function of a benchmark's tasks, which returns its input at once. */
public final class BenchTask implements TaskFunction {
  static final String NAME = "bench-task";

  private static final int MAX_RUNNING = 4_096; // so that the benchmark's operations in flight are the limit

  /** Called by the node. */
  public BenchTask() {}

  @Override
  public TaskOptions options() {
    return new TaskOptions().setMaxRunning(MAX_RUNNING);
  }

  @Override
  public Future<Payload> apply(Task task) {
    return Future.succeededFuture(task.payload());
  }
}
