package io.borough;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A durable timer of a partition: when it is due, it runs a turn, as {@link PartitionActor#timer} says. Set by {@link
 * Turn#setTimer} and {@link Partition#setTimer}.
 *
 * @param id distinguishes it from the partition's other timers
 * @param due when it is to run, by the clock of the partition's shard; also after turns that have failed
 * @param every the time between two runs, or null when it runs once or by {@code cron}
 * @param payload what was given with it; never null
 * @param failures how many of its turns have failed since one succeeded
 * @param lastFailure the message of the last failure, or null
 * @param next when it runs next: {@code due}, or later after a failure
 * @param cron its times if it was set by {@link Turn#setCron}, else null. Null also in a list on a JVM that does not
 *     know the zone
 */
public record Timer(String id, Instant due, @Nullable Duration every, Payload payload, int failures,
    @Nullable String lastFailure, Instant next, @Nullable Cron cron) {
  /** The failures in a row after which a timer counts as stuck. It is tried again all the same. */
  public static final int STUCK_FAILURES = 10;

  /** The header that marks the payload of a timer which calls a method of its partition's service. */
  public static final String CALLS_METHOD = "borough-calls-method";

  /**
   * Makes a timer without {@link #cron}.
   *
   * @param id distinguishes it from the partition's other timers
   * @param due when it is to run
   * @param every the time between two runs, or null
   * @param payload what was given with it
   * @param failures how many of its turns have failed since one succeeded
   * @param lastFailure the message of the last failure, or null
   * @param next when it runs next
   */
  public Timer(String id, Instant due, @Nullable Duration every, Payload payload, int failures,
      @Nullable String lastFailure, Instant next) {
    this(id, due, every, payload, failures, lastFailure, next, null);
  }

  /**
   * Tells whether the timer needs an operator's attention.
   *
   * @return whether its turns have failed {@value #STUCK_FAILURES} times in a row, or more often
   */
  public boolean isStuck() {
    return failures >= STUCK_FAILURES;
  }
}
