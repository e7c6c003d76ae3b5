package io.borough.verticles.handler.task;

import io.borough.Payload;
import io.borough.Task;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.spi.BlockingFunction;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Runs one attempt of a blocking function on a thread, and interrupts that thread only while the attempt has it.
 *
 * <p>{@link #end} interrupts the thread while it holds the lock. The thread takes the lock to leave the attempt, and
 * then clears its interrupt status. So no interruption reaches the next attempt on a pooled thread.
 *
 * <p>Thread: any.
 */
final class AttemptThread {
  private static final String OVER = "the attempt has ended before its function was called";

  private final BlockingFunction function;
  private final Executor threads;
  private final Context owner;
  private final Promise<Void> free = Promise.promise();
  private boolean submitted; // guarded by this, as are the next three
  private boolean returned;
  private boolean over;
  private Thread running; // null before and after the function's call

  AttemptThread(BlockingFunction function, Executor threads, Context owner) {
    this.function = function;
    this.threads = threads;
    this.owner = owner;
  }

  /** Completes on the owner's context after {@link #end}, once the function has returned or will never be called. */
  Future<Void> free() {
    return free.future();
  }

  /**
   * Calls the function on a thread. A copy of the current context is current there, since tracers keep their spans in
   * it. The future completes on the current context.
   */
  Future<Payload> call(Task task) {
    synchronized (this) {
      if (over || submitted) {
        return Future.failedFuture(OVER);
      }
      submitted = true;
    }
    Context caller = Vertx.currentContext();
    Context copy = Contexts.copy(caller);
    Promise<Payload> result = Contexts.promise(caller);
    try {
      threads.execute(() -> run(task, copy)
          .onComplete(done -> CallerContext.runLater(caller, () -> result.handle(done))));
    } catch (RejectedExecutionException | OutOfMemoryError e) { // the node stops, or the machine has no thread left
      synchronized (this) {
        over = true; // a pool may have queued the call before it failed to start a thread
      }
      release();
      return Future.failedFuture(e);
    }
    return result.future();
  }

  private Future<Payload> run(Task task, Context context) {
    try {
      return !enter() ? Future.failedFuture(OVER) : Contexts.call(context, () -> {
        Thread.currentThread().setContextClassLoader(function.loader()); // the context restores the former one
        return function.apply(task);
      });
    } catch (Throwable thrown) { // user code; any failure is stored with the task
      return Future.failedFuture(thrown);
    } finally {
      boolean hasEnded = leave();
      Thread.interrupted();
      if (hasEnded) { // otherwise the end releases the thread, and the owner is woken only once
        release();
      }
    }
  }

  private synchronized boolean leave() {
    running = null;
    returned = true;
    return over;
  }

  private synchronized boolean enter() {
    running = over ? null : Thread.currentThread();
    return !over;
  }

  /** Interrupts the function if it runs, and otherwise keeps it from being called. Only the first call counts. */
  synchronized void end() {
    if (over) {
      return;
    }
    over = true;
    if (running != null) {
      running.interrupt();
    } else if (!submitted || returned) {
      release();
    }
  }

  private void release() {
    CallerContext.runLater(owner, free::tryComplete);
  }
}
