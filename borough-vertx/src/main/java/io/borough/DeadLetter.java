package io.borough;

import io.borough.error.HandlerException;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Turn#send(String, Payload) message} that its receiver has refused. It has not taken effect, and never will.
 *
 * <p>The sender gets it in a turn: see {@link OutgoingMessage#onRefusal(Payload)} and {@link
 * PartitionActor#undelivered}. If no such turn succeeds, the sender's partition keeps it for an operator.
 *
 * <p>Only after a shard has lost writes, a letter may have the reason {@value #UNKNOWN_ARRIVAL}. No receiver has
 * refused that message, and no turn of its sender is called for it.
 *
 * @param number distinguishes it from the sender's other messages
 * @param receiver the partition that it was sent to
 * @param message what was sent
 * @param refusal what the receiver's actor has thrown. Its reason is {@value #TOO_MANY_FAILURES} when the receiver's
 *     turn has failed {@link io.borough.options.ActorOptions#setMaxMessageAttempts too often}
 * @param undoFailure of a letter that is kept, why the sender's turn for it has not succeeded; null in that turn
 */
public record DeadLetter(long number, String receiver, Payload message, HandlerException refusal,
    @Nullable String undoFailure) {
  /** The reason of the refusal of a message whose turn has failed too often. */
  public static final String TOO_MANY_FAILURES = "TOO_MANY_FAILURES";

  /**
   * The reason of a letter whose sender's shard has lost writes, so that the receiver cannot tell its message from a
   * repeated one. The message may have taken effect before the loss, and then a retry repeats it.
   */
  public static final String UNKNOWN_ARRIVAL = "UNKNOWN_ARRIVAL";
}
