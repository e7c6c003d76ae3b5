package io.borough.error;

import io.netty.handler.codec.DateFormatter;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Date;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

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
 * <p>A task may throw it or fail its future with it, also within a {@link BoroughException#unwrap wrapper}.
 * Outside of tasks it is a failure like any other.
 */
public final class RetryLater extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private static final Duration MAX_DELAY = Duration.ofDays(1);
  private static final Pattern SECONDS = Pattern.compile("\\d+(\\.\\d+)?"); // some services send fractions
  private static final int MAX_DATE_LENGTH = 64; // Netty throws for a longer text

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

  /**
   * Makes a failure from the {@code Retry-After} header of a response, which usually has the status 429 or 503.
   *
   * @param retryAfter seconds, or a date in one of HTTP's three forms, which is compared with this machine's clock.
   *     With null, a past date or any other text the failure has the usual pause. Its message then quotes that other
   *     text
   * @param message what happened, which is listed as the task's last failure
   * @return the failure, for the task to throw
   */
  public static RetryLater fromHeader(@Nullable String retryAfter, String message) {
    if (retryAfter == null || retryAfter.isBlank()) {
      return new RetryLater(Duration.ZERO, message);
    }
    String text = retryAfter.strip();
    if (SECONDS.matcher(text).matches()) {
      return new RetryLater(Duration.ofMillis(Math.round(Double.parseDouble(text) * 1_000)), message);
    }
    Instant date = text.length() > MAX_DATE_LENGTH ? null : dateOf(text);
    return date != null ? new RetryLater(Duration.between(Instant.now(), date), message)
        : new RetryLater(Duration.ZERO, message + " (Retry-After is neither seconds nor a date: \""
            + text.substring(0, Math.min(text.length(), MAX_DATE_LENGTH)) + "\")");
  }

  /** Returns a date, or null. Netty also reads the two obsolete forms, but would ignore an offset from GMT. */
  private static Instant dateOf(String text) {
    try {
      return DateTimeFormatter.RFC_1123_DATE_TIME.parse(text, Instant::from);
    } catch (DateTimeParseException e) {
      Date obsolete = DateFormatter.parseHttpDate(text);
      return obsolete == null ? null : obsolete.toInstant();
    }
  }

  /** {@return the delay, from zero to a day} */
  public Duration delay() {
    return delay;
  }
}
