package io.borough.examples;

import io.vertx.core.Future;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Waits for what messages and tasks do after a call has returned. */
public final class Polling {
  private static final long PAUSE_MS = 20;
  private static final int MAX_READS = 1_500;

  private Polling() {}

  /**
   * Reads a value until it is as expected.
   *
   * @return that value; fails when it has not come after about half a minute
   */
  public static <T> Future<T> until(Supplier<Future<T>> read, Predicate<T> expected) {
    return until(read, expected, MAX_READS);
  }

  private static <T> Future<T> until(Supplier<Future<T>> read, Predicate<T> expected, int reads) {
    return read.get().compose(value -> {
      if (expected.test(value)) {
        return Future.succeededFuture(value);
      } else if (reads == 1) {
        return Future.failedFuture("the value is still " + value);
      }
      CompletableFuture<Void> pause = new CompletableFuture<>();
      return Future.fromCompletionStage(pause.completeOnTimeout(null, PAUSE_MS, TimeUnit.MILLISECONDS))
          .compose(paused -> until(read, expected, reads - 1));
    });
  }
}
