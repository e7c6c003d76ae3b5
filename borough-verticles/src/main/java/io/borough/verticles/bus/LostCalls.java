package io.borough.verticles.bus;

import com.hazelcast.core.OperationTimeoutException;
import io.vertx.core.Completable;
import io.vertx.core.Context;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Repeats calls to Hazelcast that got no answer. Hazelcast does not send a call again whose connection broke while both
 * ends stayed members: it lets the call time out.
 *
 * <p>Thread: any; a call is repeated on the context of its first attempt, which keeps that context's calls in order.
 */
final class LostCalls {
  /**
   * Hazelcast abandons a lost call after twice this time. With its default of a minute, one lost call would keep
   * vertx-hazelcast from looking up any address for two minutes, because the call holds a lock of all addresses.
   */
  static final int TIMEOUT_MS = 5_000;

  private static final int ATTEMPTS = 6;

  private LostCalls() {}

  /**
   * Makes a call that may take effect twice.
   *
   * @param isWanted asked before each repetition; when it returns false, {@code done} fails with the time-out
   */
  static <T> void repeat(Context context, Consumer<Completable<T>> call, BooleanSupplier isWanted,
      Completable<T> done) {
    attempt(context, call, isWanted, done, ATTEMPTS);
  }

  private static <T> void attempt(Context context, Consumer<Completable<T>> call, BooleanSupplier isWanted,
      Completable<T> done, int left) {
    Completable<T> answered = (result, failure) -> {
      if (!(failure instanceof OperationTimeoutException) || left == 1) {
        done.complete(result, failure);
        return;
      }
      context.runOnContext(again -> {
        if (isWanted.getAsBoolean()) {
          attempt(context, call, isWanted, done, left - 1);
        } else {
          done.fail(failure);
        }
      });
    };
    try {
      call.accept(answered);
    } catch (RejectedExecutionException e) { // the worker pool of the caller's deployment is closed
      done.fail(e);
    }
  }
}
