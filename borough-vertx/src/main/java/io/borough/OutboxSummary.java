package io.borough;

import java.time.Duration;

/**
 * What the outbox of a partition holds, as {@link Borough#outboxes} lists it.
 *
 * @param partition the sender's name; it may have been dropped
 * @param size its queued messages, delayed messages and dead letters together, which {@link
 *     io.borough.options.ActorOptions#setMaxOutbox} bounds
 * @param deadLetters how many it keeps, counted up to {@value #MAX_COUNTED}
 * @param stuckQueues the receivers whose next message {@link OutboxMessage#isStuck() is stuck}
 * @param oldest the age of its oldest queued message; zero when it has none
 */
public record OutboxSummary(String partition, long size, int deadLetters, int stuckQueues, Duration oldest) {
  /** The most dead letters that are counted. */
  public static final int MAX_COUNTED = 1_000;

  /** {@return whether the partition has a dead letter or a stuck message} */
  public boolean needsAttention() {
    return deadLetters > 0 || stuckQueues > 0;
  }
}
