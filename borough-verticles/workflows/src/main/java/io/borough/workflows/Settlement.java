package io.borough.workflows;

import io.borough.error.HandlerException;
import io.borough.workflows.impl.Arguments;
import io.borough.workflows.impl.engine.SettledOutcome;
import io.vertx.core.buffer.Buffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The outcome that an operator gives a step by {@link Workflows#settle}. Immutable. */
public final class Settlement {
  final SettledOutcome outcome;

  private Settlement(Buffer result, HandlerException refusal) {
    this.outcome = new SettledOutcome(result, refusal);
  }

  /**
   * Says that a task, a call or an undo has had its effect, or that the time of a sleep or a timeout is up.
   *
   * @param result of the type that the task or call returns, and of less than 64 KiB as JSON; null for the other steps
   * @param <T> the result's type
   * @return the settlement
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when the result has no JSON form
   */
  public static <T> Settlement succeeded(@Nullable T result) {
    Buffer json = Arguments.callWith(result).arguments();
    return new Settlement(json.getByte(0) == '[' ? json.getBuffer(1, json.length() - 1) : json, null);
  }

  /**
   * Says that a task or a call has had no effect, and will have none.
   *
   * @param refusal what the step's {@link Step#await} throws
   * @return the settlement
   */
  public static Settlement refused(HandlerException refusal) {
    return new Settlement(null, Objects.requireNonNull(refusal, "refusal"));
  }
}
