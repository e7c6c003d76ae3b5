package io.borough.verticles.net;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadFactory;

/**
 * Runs blocking work on a new daemon thread: starts and stops, during which there may be no Vert.x, and work that a
 * hanging disk may block for ever, which must not occupy a pool.
 *
 * <p>Each method throws {@link OutOfMemoryError} when the machine has no thread left; the work then never runs.
 */
public final class DedicatedThread {
  private DedicatedThread() {}

  /** Runs a task on a new thread, on which the returned future completes. */
  public static <T> Future<T> run(String name, Callable<T> task) {
    return run(Thread::new, name, task);
  }

  /** Runs a task on a new thread of a factory, on which the returned future completes. */
  public static <T> Future<T> run(ThreadFactory threads, String name, Callable<T> task) {
    Promise<T> promise = Promise.promise();
    start(threads, name, () -> {
      try {
        promise.complete(task.call());
      } catch (Throwable thrown) { // the caller must see every failure
        promise.fail(thrown);
      }
    });
    return promise.future();
  }

  /** Runs a task that reports its own outcome on a new thread of a factory. */
  public static void start(ThreadFactory threads, String name, Runnable task) {
    Thread thread = threads.newThread(task);
    thread.setName("borough-" + name);
    thread.setDaemon(true);
    thread.start();
  }
}
