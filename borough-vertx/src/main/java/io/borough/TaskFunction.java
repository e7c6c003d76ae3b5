package io.borough;

import io.borough.options.TaskOptions;
import io.vertx.core.Future;
import java.util.function.Function;

/**
 * The function of a durable task together with its options, as a class that {@code borough node --task} can load. It
 * is called as {@link Borough#task} says.
 */
@FunctionalInterface
public interface TaskFunction extends Function<Task, Future<Payload>> {
  /** {@return the limits with which the function is to be registered; by default the default ones} */
  default TaskOptions options() {
    return new TaskOptions();
  }
}
