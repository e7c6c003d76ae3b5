package io.borough;

import io.borough.impl.recording.RecordedCall;
import java.util.function.Consumer;

/**
 * A message that a turn is about to {@link Turn#send(String, Payload) send}. Until the turn ends, it can be told how to
 * undo the turn's step if the receiver refuses.
 *
 * <p>Thread: the actor's context.
 */
public interface OutgoingMessage {
  /**
   * Has a refusal of the message run a turn of the sender with this payload, in place of {@link
   * PartitionActor#undelivered}. That turn takes effect once, and {@link Turn#undelivered} tells it of the refusal. If
   * it refuses too, or fails too often, the message is kept as a {@link DeadLetter}.
   *
   * @param undo at most 64 KiB and no streams
   * @throws io.borough.error.RejectedException as {@link Turn#send(String, Payload)} does, and {@code INVALID_ARGUMENT}
   *     at a second call
   */
  void onRefusal(Payload undo);

  /**
   * Has a refusal of the message call a method of the sender's own service; otherwise as {@link #onRefusal(Payload)}.
   *
   * @param service the interface of the sender's service
   * @param call calls one method of its argument, at once, as for {@link Turn#send(Class, String, Consumer)}: the
   *     message's own method, or an {@link Internal} one
   * @param <S> the interface
   */
  default <S> void onRefusal(Class<S> service, Consumer<S> call) {
    onRefusal(RecordedCall.ofUndo(this, service, call));
  }
}
