package io.borough.testing;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.awaitility.Awaitility;

/** Waits for futures on the test's thread. */
public final class Futures {
  /**
   * How long a test waits for a failure or a condition: longer than a stall of a busy machine, and shorter than the
   * half minute after which a turn or a patient call would fail by itself.
   */
  public static final Duration PATIENCE = Duration.ofSeconds(25);

  private static final long SECONDS = 90;

  private Futures() {
  }

  /**
   * Returns what a future completes with.
   *
   * <p>Throws what it fails with, and an {@link AssertionError} when it is not complete after 90 s.
   */
  public static <T> T await(Future<T> future) {
    try {
      return future.await(SECONDS, TimeUnit.SECONDS);
    } catch (TimeoutException e) {
      throw new AssertionError("not complete after " + SECONDS + " s: " + future, e);
    }
  }

  /** Returns what a future fails with; throws when it succeeds, or is not complete within {@link #PATIENCE}. */
  public static BoroughException failure(Future<?> future) {
    return failure(future, PATIENCE);
  }

  /** Returns what a future fails with; throws when it succeeds, or is not complete within the limit. */
  public static BoroughException failure(Future<?> future, Duration limit) {
    Awaitility.await().pollInSameThread().atMost(limit).until(future::isComplete);
    if (future.cause() instanceof BoroughException failure) {
      return failure;
    }
    throw new AssertionError("did not fail with a BoroughException: " + future, future.cause());
  }

  /** Returns the code of {@link #failure(Future)}. */
  public static ErrorCode failureCode(Future<?> future) {
    return failure(future).code();
  }

  /** Returns the code of {@link #failure(Future, Duration)}. */
  public static ErrorCode failureCode(Future<?> future, Duration limit) {
    return failure(future, limit).code();
  }
}
