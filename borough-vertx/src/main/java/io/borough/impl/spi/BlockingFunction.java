package io.borough.impl.spi;

import io.borough.BlockingRun;
import io.borough.Payload;
import io.borough.Task;
import io.vertx.core.Future;
import java.util.function.Function;

/**
 * The function of a task that blocks, so that each attempt needs a thread of its own. Thread: any.
 *
 * @param loader the context class loader of its attempts
 */
public record BlockingFunction(Function<Task, Future<Payload>> code, ClassLoader loader)
    implements Function<Task, Future<Payload>> {
  /** Marks a function as blocking. Its attempts get the context class loader of the calling thread. */
  public BlockingFunction(Function<Task, Future<Payload>> code) {
    this(code, Thread.currentThread().getContextClassLoader());
  }

  /** Returns a function without a result, or null for null. */
  public static BlockingFunction of(BlockingRun<Task> run) {
    return run == null ? null : new BlockingFunction(task -> {
      try {
        run.run(task);
        return Future.succeededFuture();
      } catch (Exception e) {
        return Future.failedFuture(e);
      }
    });
  }

  @Override
  public Future<Payload> apply(Task task) {
    return code.apply(task);
  }
}
