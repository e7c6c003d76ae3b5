package io.borough.impl.client.outbox;

import io.borough.impl.client.request.StoredPrincipal;
import io.borough.impl.client.task.TaskCallbacks;
import io.borough.impl.spi.TypedTasks.Callback;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;

/**
 * What a {@link StoredMessage} has in addition when its sender asks for an answer; since feature level 12. No header
 * holds it, so nobody can forge it or pass it on. Encoded: the fields in their order, the callbacks as those of a task
 * without a principal. Thread: any.
 *
 * @param answeredBy null until the question has taken effect. From then on the message's payload is the result
 * @param number the one that an answered question had in its sender's outbox; otherwise 0
 */
public record StoredQuestion(String answeredBy, long number, TaskCallbacks callbacks) {
  /** Returns the callback that a message on its way back calls, or null. */
  public Callback callback() {
    return answeredBy != null ? callbacks.onSuccess() : callbacks.onFailure();
  }

  WireWriter write(WireWriter wire) {
    return TaskCallbacks.write(wire.nullableText(answeredBy).int64(number), null, callbacks);
  }

  static StoredQuestion readIfPresent(WireReader wire) {
    if (wire.remaining() == 0) {
      return null;
    }
    String answeredBy = wire.nullableText();
    long number = wire.int64();
    StoredPrincipal.read(wire);
    return new StoredQuestion(answeredBy, number, TaskCallbacks.readFrom(wire));
  }
}
