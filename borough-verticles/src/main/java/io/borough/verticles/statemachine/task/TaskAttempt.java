package io.borough.verticles.statemachine.task;

import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;

/**
 * An attempt of a task that has begun. Thread: the context that has begun it, on which the futures complete.
 *
 * @param outcome completes within the time limit: with the encoded {@link TaskOutcome}, with the attempt's failure, or
 *     with null after {@code interrupt}
 * @param threadFree completes when the attempt holds no thread any more, which may be long after its outcome
 * @param interrupt ends an attempt that blocks, and interrupts its thread; does nothing to any other attempt
 */
public record TaskAttempt(Future<Buffer> outcome, Future<Void> threadFree, Runnable interrupt) {
  /** Returns an attempt that does not block. */
  public static TaskAttempt of(Future<Buffer> outcome) {
    return new TaskAttempt(outcome, Future.succeededFuture(), () -> { });
  }
}
