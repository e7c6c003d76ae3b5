package io.borough.verticles.shard.replica;

import io.borough.impl.error.Failures;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;

/** Threads for work that may wait. */
public interface Workers extends Executor {
  /** Runs a blocking task. The future completes on the caller's context. */
  default <T> Future<T> call(Vertx vertx, Callable<T> task) {
    Promise<T> promise = Promise.promise();
    Context context = vertx.getOrCreateContext();
    execute(() -> {
      try {
        T result = task.call();
        context.runOnContext(nothing -> promise.complete(result));
      } catch (Exception | Error e) { // an error too, or the caller waits for ever
        context.runOnContext(nothing -> promise.fail(Failures.of(e)));
      }
    });
    return promise.future();
  }
}
