package io.borough.impl.command.outbox;

import io.borough.impl.wire.RecordMessage;
import io.borough.impl.wire.WireFormatException;

/**
 * One step of a hold, during which no message takes effect in a shard. A backup holds all shards while it makes their
 * checkpoints, so that each message is in its sender's or its receiver's checkpoint, or in both.
 *
 * <p>Step 0 begins a hold, unless one of the same or a higher token has begun. Each further step counts only when it
 * follows the step before while the hold lasts. So the last step proves that no message has passed since the first.
 *
 * @param token higher for each hold: an epoch of the ring
 * @param step from 0
 * @param forMs how long the hold lasts from this step on, by the log's clock; 0 ends it
 */
public record MessageHold(long token, int step, int forMs) implements RecordMessage {
  /** The longest time of a step. A hold whose backup has died ends by itself. */
  public static final int MAX_MS = 10_000;

  /** Checks the ranges. */
  public MessageHold {
    if (token < 1 || step < 0 || forMs < 0 || forMs > MAX_MS) {
      throw new WireFormatException("a hold of token " + token + ", step " + step + " and " + forMs + " ms");
    }
  }

  /**
   * Where a store was right after a step.
   *
   * @param timeMs the {@code EntryDate} of the step
   * @param changedIndex after this entry the store has applied nothing but steps of holds
   */
  public record Position(long term, long index, long revision, long digest, long timeMs, long changedIndex) {}

  /**
   * The last step that a shard has applied.
   *
   * @param untilMs when the hold ends, by the log's clock
   * @param index of the step's entry
   */
  public record State(long token, int step, long untilMs, long index) implements RecordMessage {
    /** The state of a shard that was never held. */
    public static final State NONE = new State(0, 0, 0, -1);

    /** Returns whether this state is the result of a step. */
    public boolean isOf(MessageHold hold) {
      return token == hold.token() && step == hold.step();
    }

    /** Returns whether a step counts at a time of the log's clock. */
    public boolean admits(MessageHold next, long timeMs) {
      return next.step() == 0 ? next.token() > token
          : next.token() == token && next.step() == step + 1 && timeMs < untilMs;
    }
  }
}
