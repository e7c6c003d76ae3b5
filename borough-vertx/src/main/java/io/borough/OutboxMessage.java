package io.borough;

import io.borough.error.HandlerException;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Turn#send(String, Payload) message} that waits in its sender's outbox, as {@link Partition#outbox} lists it.
 * Its times are by the clock of the sender's shard.
 *
 * @param number distinguishes it from the partition's other messages. A delayed message gets a new one when it is due
 * @param receiver the partition that it goes to
 * @param message what was sent. A body that this node cannot decode is a {@link io.vertx.core.buffer.Buffer}
 * @param refusal null in a message of the partition's own turn. Otherwise the partition has refused this message, which
 *     is on its way back to its sender, the {@code receiver}
 * @param due when its delay ends, or null when it is queued
 * @param age how long it had been queued when it was listed; zero while it is delayed. In a restored cluster it is
 *     zero until {@link Admin#resume}, and counts from then for the nodes that were running
 * @param failures how many of its turns have failed. Only the first message for a receiver runs, and the others wait
 * @param lastFailure the message of the last failure, or null
 * @param next when it is delivered again after a failure, or null
 */
public record OutboxMessage(long number, String receiver, Payload message, @Nullable HandlerException refusal,
    @Nullable Instant due, Duration age, int failures, @Nullable String lastFailure, @Nullable Instant next) {
  /** The failures after which a message counts as stuck. It is tried again all the same. */
  public static final int STUCK_FAILURES = 10;
  /** The age at which a message counts as stuck without failures, as when no node has its receiver's actor. */
  public static final Duration STUCK_AGE = Duration.ofMinutes(10);

  /** {@return whether the message has failed {@value #STUCK_FAILURES} times, or has reached {@link #STUCK_AGE}} */
  public boolean isStuck() {
    return failures >= STUCK_FAILURES || age.compareTo(STUCK_AGE) >= 0;
  }

  /** {@return the text by which {@link Partition#outbox} continues behind this message, also when it has left} */
  public String cursor() {
    return (due != null ? "d" : "q") + number + ":" + receiver;
  }
}
