package io.borough.impl.client.request;

import io.borough.Payload;
import io.borough.TaskResult;
import io.borough.error.HandlerException;
import io.borough.impl.message.HandlerMessages.HandlerRefusal;
import io.borough.impl.message.HandlerMessages.PayloadParts;
import io.borough.impl.message.TaskMessages.StoredTask;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.vertx.core.buffer.Buffer;

/**
 * The result or the final failure of a task. Encoded: the format (1 byte), the attempts (4), whether it is a failure
 * (1), then the result or the failure's fields; texts and the payload as in messages between nodes.
 *
 * @param result null after a failure
 * @param failure null after success
 */
public record TaskOutcome(int attempts, PayloadParts result, HandlerRefusal failure) {
  private static final int VERSION = 1;

  /** Returns the outcome of a function that has returned a payload, or null. Fails as an input does. */
  public static TaskOutcome ofResult(int attempts, Payload result) {
    return new TaskOutcome(attempts, TaskRules.partsOf(result, "result"), null);
  }

  /** Returns a failure that the node has found, with one of the reasons that {@link TaskResult} names. */
  public static TaskOutcome ofFailure(int attempts, String reason, String text) {
    return new TaskOutcome(attempts, null, new HandlerRefusal(500, reason, StoredTimer.shortened(text), null));
  }

  public Buffer toBuffer() {
    WireWriter wire = new WireWriter().int8(VERSION).int32(attempts).bool(failure != null);
    return (failure == null ? wire.message(result)
        : wire.int32(failure.status()).text(failure.reason()).text(failure.text()).nullableText(failure.body()))
        .toBuffer();
  }

  /** Reads an encoded outcome. */
  public static TaskOutcome of(Buffer stored) {
    WireReader wire = new WireReader(stored);
    wire.version(VERSION);
    int attempts = wire.int32();
    return wire.bool()
        ? new TaskOutcome(attempts, null,
            new HandlerRefusal(wire.int32(), wire.text(), wire.text(), wire.nullableText()))
        : new TaskOutcome(attempts, PayloadParts.readFrom(wire), null);
  }

  /** Returns the outcome for the application. Throws when this node does not know the type of the result's body. */
  public TaskResult toResult(StoredTask task) {
    Payload payload = result == null ? Payload.of(null) : new PayloadStreams(null, null, 0).receive(result);
    HandlerException cause = failure == null ? null : failure.toException() instanceof HandlerException own ? own
        : HandlerException.received(failure.status(), failure.reason(), failure.text(), null);
    return new TaskResult(TaskRules.idOf(task), task.key(), task.name(), payload, cause, attempts);
  }
}
