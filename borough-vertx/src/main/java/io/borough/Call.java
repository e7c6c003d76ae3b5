package io.borough;

import io.vertx.core.Future;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The caller and the deadline of a request, common to {@link Request} and {@link ReadTurn}. The turns of timers and
 * messages, and {@link PartitionActor#activate}, have no caller.
 *
 * <p>Thread: the context of the handler or the actor.
 */
public interface Call {
  /**
   * Returns the request's id, which is the same in every attempt, on whichever node. Another service can tell by the
   * partition's name and this id that it is asked a second time.
   *
   * @return the id of {@link io.borough.options.RequestOptions#setRequestId}, or else at most 64 hexadecimal digits
   *     that the caller's node has chosen; for a message 64 such digits that no other message has; otherwise null
   *     without a caller, and when the caller's version sends no ids
   */
  @Nullable String id();

  /**
   * Returns the node that has sent the request: for HTTP and the plain event bus, the node that has passed it on. A
   * client chooses its own id, so that the id is for logs, and no proof of who may do what.
   *
   * @return its {@link Borough#nodeId}; null without a caller, before that node has announced itself to this one, and
   *     after that node was lost
   */
  @Nullable String caller();

  /**
   * Returns the partition whose turn has {@link Turn#send(String, Payload) sent} the payload of this turn. Callers
   * cannot forge it.
   *
   * @return the partition's name; null unless a message runs this turn
   */
  default @Nullable String sender() {
    return null;
  }

  /**
   * Returns on whose behalf the call is made. No HTTP client can forge it. The turn of a message, a refusal, a timer or
   * a task's result has the principal of the turn that has caused it, without claims.
   *
   * @return null when nobody is known, as in an activation or a migration
   */
  default @Nullable Principal principal() {
    return null;
  }

  /** {@return until when the caller waits for the reply, by this machine's clock; null without a caller} */
  @Nullable Instant deadline();

  /**
   * Tells when the caller has gone without the reply: the deadline has passed, or this node has lost the caller's node
   * since this method was first called. An HTTP client that disconnects is noticed at the deadline.
   *
   * <p>Nothing is stopped by this: a turn that goes on may still take effect.
   *
   * @return completes on the context of the first call, and never fails. It does not complete when the handler's or the
   *     actor's future has completed before, nor without a caller
   */
  Future<@Nullable Void> cancelled();
}
