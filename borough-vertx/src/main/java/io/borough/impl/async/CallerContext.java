package io.borough.impl.async;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import java.util.concurrent.RejectedExecutionException;

/**
 * Futures that complete on the caller's Vert.x context, and tasks that run on one.
 *
 * <p>The caller's context is the current one, whichever Vert.x it belongs to. A calling thread that has none, such as
 * the main thread or a virtual thread, gets a context of the node's Vert.x. Thread: any.
 */
public final class CallerContext {
  private CallerContext() {}

  /**
   * Returns the caller's context.
   *
   * @param vertx the node's Vert.x, which makes a context for a thread that has none
   */
  public static Context of(Vertx vertx) {
    Context current = Vertx.currentContext(); // Vert.x itself ignores a context of another Vert.x
    return current != null ? current : vertx.getOrCreateContext();
  }

  /** Returns a promise whose future completes on the caller's context. */
  public static <T> Promise<T> promise(Vertx vertx) {
    return promise(of(vertx));
  }

  /** Returns a promise whose future completes on the context that {@link #of} has returned to the calling thread. */
  public static <T> Promise<T> promise(Context caller) {
    Context current = Vertx.currentContext();
    return current == null ? AwaitedFuture.onLent(caller)
        : current.threadingModel() == ThreadingModel.VIRTUAL_THREAD ? AwaitedFuture.onOwn(caller)
        : Contexts.promise(caller);
  }

  /** Returns a future whose {@code await} throws with the stack trace of the thread that calls it. */
  public static <T> Future<T> awaited(Future<T> work) {
    return AwaitedFuture.of(work);
  }

  /** Returns a future that has succeeded and calls its listeners on the caller's context. */
  public static <T> Future<T> succeeded(Vertx vertx, T result) {
    Future<T> done = Contexts.succeeded(of(vertx), result);
    return Vertx.currentContext() == null ? awaited(done) : done;
  }

  /** Returns a future that has failed and calls its listeners on the caller's context. */
  public static <T> Future<T> failed(Vertx vertx, Throwable cause) {
    Promise<T> promise = promise(vertx);
    promise.fail(cause);
    return promise.future();
  }

  /**
   * Returns a future that completes as {@code work} does, but on the context that is current now. Without one, or when
   * that context takes no more tasks, it completes on the thread that completes {@code work}.
   */
  public static <T> Future<T> returning(Future<T> work) {
    Context caller = Vertx.currentContext();
    if (caller == null) {
      return work;
    }
    Promise<T> promise =
        caller.threadingModel() == ThreadingModel.VIRTUAL_THREAD ? AwaitedFuture.onOwn(null) : Promise.promise();
    work.onComplete(done -> {
      if (!runLater(caller, () -> promise.handle(done))) {
        promise.handle(done); // others may hold the future
      }
    });
    return promise.future();
  }

  /**
   * Returns a future that completes as {@code work} does, on the caller's context. If the caller is a worker verticle
   * that was undeployed by then, perhaps with its threads, it completes on the thread that completes {@code work}.
   */
  public static <T> Future<T> outliving(Vertx vertx, Future<T> work) {
    Context caller = Vertx.currentContext();
    boolean bound = work.isComplete() || !isWorkerVerticle(caller);
    Promise<T> promise = bound ? promise(vertx) : Promise.promise();
    work.onComplete(done -> {
      if (bound || Contexts.isClosed(caller) || !run(caller, () -> promise.handle(done))) {
        promise.handle(done);
      }
    });
    return promise.future();
  }

  /** Returns a context or, for a worker verticle, one with its locals that runs tasks after its undeployment too. */
  public static Context lasting(Context context) {
    return isWorkerVerticle(context) ? Contexts.copyToLasting(context) : context;
  }

  private static boolean isWorkerVerticle(Context context) {
    return context != null && context.threadingModel() == ThreadingModel.WORKER && Contexts.isDeployment(context);
  }

  /** Returns a future that completes as another one does, in a task of its own on a context. */
  public static <T> Future<T> later(Context caller, Future<T> result) {
    Promise<T> promise = Contexts.promise(caller);
    result.onComplete(done -> {
      if (!runLater(caller, () -> promise.handle(done))) {
        promise.handle(done);
      }
    });
    return promise.future();
  }

  /** Returns a new context on an event loop. Undeploying a verticle does not end its timers and consumers. */
  public static Context ofNode(Vertx vertx) {
    return Contexts.create(vertx);
  }

  /**
   * Runs a task on a context: at once when the calling thread is on it, otherwise later.
   *
   * @return false when the context takes no more tasks: its verticle was undeployed or its Vert.x was closed
   */
  public static boolean run(Context context, Runnable task) {
    try {
      Contexts.emit(context, task, Runnable::run);
      return true;
    } catch (RejectedExecutionException e) {
      return false;
    }
  }

  /**
   * Runs a task on a context after what it runs now.
   *
   * @return false when the context takes no more tasks: its verticle was undeployed or its Vert.x was closed
   */
  public static boolean runLater(Context context, Runnable task) {
    try {
      context.runOnContext(now -> task.run());
      return true;
    } catch (RejectedExecutionException e) {
      return false;
    }
  }
}
