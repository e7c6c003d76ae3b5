package io.borough.impl.client.request;

import io.borough.Answer;
import io.borough.MessageFailure;
import io.borough.Payload;
import io.borough.codec.JsonText;
import io.borough.codec.JsonValues;
import io.borough.error.HandlerException;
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

  /**
   * Returns the answer that a message on its way back brings.
   *
   * @param sender the partition whose outbox has the message
   */
  public Answer answerOf(StoredMessage message, String sender) {
    if (answeredBy == null) {
      return new Answer(sender, null, message.refusal().toException(), null);
    } else if (message.onRefusal() != null) {
      return new Answer(answeredBy, null, null, StoredMessage.decode(message.payload()));
    }
    JsonText result = (JsonText) StoredMessage.decode(message.payload()).rawBody();
    String json = result == null ? "null" : TaskCallbacks.itemsOf(result.bytes()).toString();
    return new Answer(answeredBy, json, null, null);
  }

  /** Returns the request for the {@link #callback}, with the headers of the question. */
  public Payload callOf(StoredMessage message, String sender) {
    Payload carried = StoredMessage.decode(message.payload());
    if (answeredBy != null) {
      return TaskCallbacks.callOf(callback(), (JsonText) carried.rawBody(), carried.headers());
    }
    HandlerException why = message.refusal().toException();
    MessageFailure failure = new MessageFailure(sender, why.status(), why.reason(), why.getMessage(), why.body());
    return TaskCallbacks.callOf(callback(), JsonValues.toText(failure, MessageFailure.class), carried.headers());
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
