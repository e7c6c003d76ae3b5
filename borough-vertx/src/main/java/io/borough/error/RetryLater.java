package io.borough.error;

import java.time.Duration;
import java.util.Objects;

/**
 * A failure by which a task passes on that the service it calls wants to be left alone, as by {@code Retry-After}.
 *
 * <pre>{@code
 * throw new RetryLater(Duration.ofSeconds(30), "the bank is busy");
 * }</pre>
 *
 * <p>The task's next attempt is due after the delay, in place of the usual pause. The node that made the attempt also
 * begins no other attempt of the task's name during the delay, for ten minutes at most. Other nodes and other names go
 * on. The attempt counts as failed, towards {@link io.borough.options.TaskOptions#setMaxAttempts maxAttempts}.
 *
 * <p>A task may throw it or fail its future with it, also within a {@code CompletionException} or an {@code
 * ExecutionException}. Outside of tasks it is a failure like any other.
 */
public final class RetryLater extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private static final Duration MAX_DELAY = Duration.ofDays(1);

  /** Zero to a day. */
  private final Duration delay;

  /**
   * Makes a failure. It accepts every delay, because delays come from other services.
   *
   * @param delay more than a day counts as a day. With zero or less the failure has the usual pause, and holds nothing
   *     back
   * @param message what happened, which is listed as the task's last failure
   */
  public RetryLater(Duration delay, String message) {
    super(message);
    Objects.requireNonNull(delay, "delay");
    this.delay = delay.isNegative() ? Duration.ZERO : delay.compareTo(MAX_DELAY) > 0 ? MAX_DELAY : delay;
  }

  /** {@return the delay, from zero to a day} */
  public Duration delay() {
    return delay;
  }
}
