package io.borough.junit5;

import io.borough.error.UnavailableException;
import io.borough.error.UnknownOutcomeException;
import io.borough.impl.log.Escapes;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Blocks the test's thread for a bounded time. A wait that ends without its result throws an AssertionError. */
record BoundedWait(Duration timeout) {
  private static final long FIRST_PAUSE_MS = 5;
  private static final long MAX_PAUSE_MS = 25; // a poll asks every shard, on the processors that the nodes need

  /** Throws on a thread that the cluster may need in order to make progress. */
  static void requireTestThread() {
    if (Context.isOnEventLoopThread()) {
      throw new IllegalStateException("this method of the test kit blocks: call it on the test's thread");
    }
  }

  /** Returns the result of a future. Its failure is thrown as it is, unless it is a checked exception. */
  <T> T result(String what, Future<T> future) {
    requireTestThread();
    try {
      return future.toCompletionStage().toCompletableFuture().get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException unchecked ? unchecked
          : new IllegalStateException(what + " has failed", e.getCause());
    } catch (TimeoutException e) {
      throw new AssertionError(what + " has not ended within " + timeout.toMillis() + " ms", e);
    } catch (InterruptedException e) {
      throw interrupted(what, e);
    }
  }

  /**
   * Polls until nothing stands in the way.
   *
   * @param obstacles describes what is still missing. A failed call to the cluster counts as an obstacle
   */
  void until(String what, Supplier<List<String>> obstacles) {
    List<String> left = pollWhileAny(what, obstacles);
    if (!left.isEmpty()) {
      throw new AssertionError("Waited " + timeout.toMillis() + " ms for " + what + ", but:\n  "
          + left.stream().map(Escapes::line).collect(Collectors.joining("\n  ")));
    }
  }

  /** Polls as {@link #until} does, but returns false when the time has passed. */
  boolean atMost(Supplier<List<String>> obstacles) {
    return pollWhileAny("a wait", obstacles).isEmpty();
  }

  private List<String> pollWhileAny(String what, Supplier<List<String>> obstacles) {
    requireTestThread();
    long beginNanos = System.nanoTime();
    List<String> left = poll(obstacles);
    for (long pauseMs = FIRST_PAUSE_MS; !left.isEmpty() && System.nanoTime() - beginNanos < timeout.toNanos();
        pauseMs++) {
      sleep(what, Math.min(pauseMs, MAX_PAUSE_MS));
      left = poll(obstacles);
    }
    return left;
  }

  private static List<String> poll(Supplier<List<String>> obstacles) {
    try {
      return obstacles.get();
    } catch (UnavailableException | UnknownOutcomeException e) {
      return List.of(e.toString());
    }
  }

  private static void sleep(String what, long ms) {
    try {
      Thread.sleep(ms);
    } catch (InterruptedException e) {
      throw interrupted(what, e);
    }
  }

  private static IllegalStateException interrupted(String what, InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new IllegalStateException(what + " was interrupted", cause);
  }
}
