package io.borough.verticles.statemachine.task;

import io.borough.Payload;
import io.borough.Principal;
import io.borough.TaskResult;
import io.borough.error.HandlerException;
import io.borough.impl.client.request.PayloadStreams;
import io.borough.impl.client.request.StoredPrincipal;
import io.borough.impl.client.task.TaskCallbacks;
import io.borough.impl.client.task.TaskRules;
import io.borough.impl.client.timer.StoredTimer;
import io.borough.impl.intercept.ServedCall;
import io.borough.impl.message.HandlerMessages.HandlerRefusal;
import io.borough.impl.message.HandlerMessages.PayloadHeader;
import io.borough.impl.message.HandlerMessages.PayloadParts;
import io.borough.impl.message.task.TaskMessages.StoredTask;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.vertx.core.buffer.Buffer;
import java.util.List;

/**
 * The result or the final failure of a task. Encoded: the format (1 byte), the attempts (4), whether it is a failure
 * (1), then the result or the failure's fields; texts and the payload as in messages between nodes. A list of the
 * inherited headers follows if there are any, or if a {@link StoredPrincipal} or {@link TaskCallbacks} follow it.
 *
 * @param result null after a failure
 * @param failure null after success
 * @param inherited those headers of the task's input that carry its trace, or that interceptors have passed on
 * @param principal that of the task's input, or null
 * @param callbacks null unless the task is of an interface
 */
public record TaskOutcome(int attempts, PayloadParts result, HandlerRefusal failure, List<PayloadHeader> inherited,
    Principal principal, TaskCallbacks callbacks) {
  private static final int VERSION = 1;

  /** Makes an outcome that inherits no headers. */
  public TaskOutcome(int attempts, PayloadParts result, HandlerRefusal failure) {
    this(attempts, result, failure, List.of(), null, null);
  }

  /** Returns the outcome of a function that has returned a payload, or null. Fails as an input does. */
  public static TaskOutcome ofResult(int attempts, Payload result) {
    return new TaskOutcome(attempts, TaskRules.partsOf(result, "result"), null);
  }

  /** Returns a failure that the node has found, with one of the reasons that {@link TaskResult} names. */
  public static TaskOutcome ofFailure(int attempts, String reason, String text) {
    return new TaskOutcome(attempts, null, new HandlerRefusal(500, reason, StoredTimer.shortened(text), null));
  }

  /** Returns the outcome with the headers, the principal and the callback of the task's encoded input. */
  public TaskOutcome inheriting(Buffer input) {
    List<PayloadHeader> headers = TaskRules.partsOfInput(input).headers();
    List<String> names = headers.stream().filter(header -> header.name().equals(ServedCall.INHERITED))
        .map(PayloadHeader::value).toList();
    TaskCallbacks both = TaskRules.callbacksOf(input);
    return new TaskOutcome(attempts, result, failure,
        headers.stream().filter(header -> names.stream().anyMatch(header.name()::equalsIgnoreCase)).toList(),
        TaskRules.principalOf(input), both == null ? null : both.after(failure == null));
  }

  public Buffer toBuffer() {
    WireWriter wire = new WireWriter().int8(VERSION).int32(attempts).bool(failure != null);
    if (failure == null) {
      wire.message(result);
    } else {
      wire.int32(failure.status()).text(failure.reason()).text(failure.text()).nullableText(failure.body());
    }
    if (!inherited.isEmpty() || principal != null || callbacks != null) {
      wire.list(inherited, WireWriter::message);
    }
    return TaskCallbacks.write(wire, principal, callbacks).toBuffer();
  }

  /** Reads an encoded outcome. */
  public static TaskOutcome of(Buffer stored) {
    WireReader wire = new WireReader(stored);
    wire.version(VERSION);
    int attempts = wire.int32();
    HandlerRefusal failure =
        wire.bool() ? new HandlerRefusal(wire.int32(), wire.text(), wire.text(), wire.nullableText()) : null;
    PayloadParts result = failure == null ? PayloadParts.readFrom(wire) : null;
    return new TaskOutcome(attempts, result, failure,
        wire.remaining() == 0 ? List.of() : wire.list(each -> new PayloadHeader(each.text(), each.text())),
        StoredPrincipal.read(wire), TaskCallbacks.readFrom(wire));
  }

  /** Returns the outcome for the application. Throws when this node does not know the type of the result's body. */
  public TaskResult toResult(StoredTask task, String functionName) {
    Payload payload = result == null ? Payload.of(null) : PayloadStreams.ofStored(result);
    inherited.forEach(header -> payload.headers().remove(header.name()));
    inherited.forEach(header -> payload.headers().add(header.name(), header.value()));
    HandlerException cause = failure == null ? null : failure.toException() instanceof HandlerException own ? own
        : HandlerException.received(failure.status(), failure.reason(), failure.text(), null);
    return new TaskResult(TaskRules.idOf(task), task.key(), functionName, payload, cause, attempts);
  }
}
