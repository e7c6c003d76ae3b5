package io.borough.cluster.impl.lock;

import io.borough.cluster.impl.ClockAndIds;
import io.borough.cluster.impl.ContextInternals;
import io.borough.error.ErrorCode;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.UUID;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/** The context on which locks are awaited and renewed. Thread: any, unless a method says otherwise. */
final class LockLoop {
  private final Vertx vertx;
  private final Context context;
  private final ClockAndIds given;

  LockLoop(Vertx vertx, ClockAndIds given) {
    this.vertx = vertx;
    this.context = ContextInternals.detached(vertx);
    this.given = given;
  }

  /** Calls work on the loop, and returns its result on the caller's context; {@code STOPPED} if Vert.x is closed. */
  <T> Future<T> call(Supplier<Future<T>> work) {
    Promise<T> result = Promise.promise();
    try {
      context.runOnContext(now -> Future.succeededFuture().compose(begun -> work.get()).onComplete(result));
    } catch (RejectedExecutionException e) {
      result.fail(ErrorCode.STOPPED.failure("the Vert.x of the shared data is closed", e));
    }
    return onCaller(result.future());
  }

  /** Returns a future that completes on the current context; without one, or after its end, on any thread. */
  static <T> Future<T> onCaller(Future<T> work) {
    Context caller = Vertx.currentContext();
    if (caller == null) {
      return work;
    }
    Promise<T> result = Promise.promise();
    work.onComplete(done -> {
      try {
        caller.runOnContext(now -> result.handle(done));
      } catch (RejectedExecutionException e) {
        result.handle(done);
      }
    });
    return result.future();
  }

  /** Sets a timer, and returns its id. Thread: the loop. */
  long after(long delayMs, Runnable task) {
    return vertx.setTimer(Math.max(1, delayMs), id -> task.run());
  }

  /** Cancels a timer; one that has fired, and -1, are ignored. */
  void cancel(long timer) {
    vertx.cancelTimer(timer);
  }

  /** Returns the time of the machine's monotonic clock, which no change of the time of day moves. */
  long nowMs() {
    return Math.floorDiv(given.nanos().getAsLong(), 1_000_000);
  }

  UUID newId() {
    return given.ids().get();
  }
}
