package io.borough.impl.client.task;

import io.borough.Payload;
import io.borough.Principal;
import io.borough.ServiceActor;
import io.borough.TaskFailure;
import io.borough.TaskResult;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.client.request.StoredPrincipal;
import io.borough.impl.encoding.JsonText;
import io.borough.impl.encoding.JsonValues;
import io.borough.impl.spi.TypedTasks.Callback;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The methods that the end of a task of an interface calls; since feature level 11. They end the task's input, and
 * later its outcome, behind a {@link StoredPrincipal} or a null text. Each is encoded as its method, which is null for
 * none, whether it takes the outcome (1 byte), and its bound arguments. Thread: any.
 *
 * @param onSuccess null for none
 * @param onFailure null for none
 */
public record TaskCallbacks(Callback onSuccess, Callback onFailure) {
  /** Those of a task that has just been started. */
  public static final TaskCallbacks NONE = new TaskCallbacks(null, null);

  /** Returns the callbacks with another one. Throws when there is one of its kind, or it is too large. */
  public TaskCallbacks with(boolean ofSuccess, Callback added) {
    if ((ofSuccess ? onSuccess : onFailure) != null) {
      throw ErrorCode.INVALID_ARGUMENT.failure("a task or question has one " + (ofSuccess ? "onSuccess" : "onFailure"));
    } else if (added.bound().length() > TaskRules.MAX_BODY_BYTES) {
      throw ErrorCode.PAYLOAD_TOO_LARGE.failure("the arguments of the callback " + added.method() + " have "
          + added.bound().length() + " bytes; at most " + TaskRules.MAX_BODY_BYTES);
    }
    return ofSuccess ? new TaskCallbacks(added, onFailure) : new TaskCallbacks(onSuccess, added);
  }

  /** Returns the callback that an outcome still needs. */
  public TaskCallbacks after(boolean succeeded) {
    return succeeded ? new TaskCallbacks(onSuccess, null) : new TaskCallbacks(null, onFailure);
  }

  /** Returns the stored names of the methods, each once. */
  public Stream<String> methods() {
    return Stream.of(onSuccess, onFailure).filter(Objects::nonNull).map(Callback::method).distinct();
  }

  /** Returns the request that a task's end makes, with the headers of its result; null when it has no callback. */
  public Payload callOf(TaskResult result) {
    Callback callback = result.succeeded() ? onSuccess : onFailure;
    return callback == null ? null
        : callOf(callback, callback.takesOutcome() ? jsonOf(result) : null, result.payload().headers());
  }

  /** Returns the request for a callback. The outcome is encoded as the body of a call, or is null. */
  public static Payload callOf(Callback callback, JsonText outcome, MultiMap headers) {
    Buffer arguments = Buffer.buffer("[");
    if (callback.takesOutcome()) {
      arguments.appendBuffer(outcome == null ? Buffer.buffer("null") : itemsOf(outcome.bytes()));
    }
    if (callback.bound().length() > 0) {
      arguments.appendString(callback.takesOutcome() ? "," : "").appendBuffer(itemsOf(callback.bound()));
    }
    Payload call = Payload.of(JsonText.of(arguments.appendString("]")));
    call.headers().addAll(headers).set(ServiceActor.METHOD, callback.method());
    return call;
  }

  private static JsonText jsonOf(TaskResult result) {
    HandlerException failure = result.failure();
    return failure == null ? (JsonText) result.payload().rawBody()
        : JsonValues.toText(new TaskFailure(result.id(), failure.status(), failure.reason(), failure.getMessage(),
            failure.body(), result.attempts()), TaskFailure.class);
  }

  /** Returns the values of a body as the items of an array. They stay text, so that no number changes. */
  public static Buffer itemsOf(Buffer body) {
    return body.getByte(0) == '[' ? body.slice(1, body.length() - 1) : body;
  }

  /** Writes the end of an input or an outcome: a principal and callbacks, each of which may be null. */
  public static WireWriter write(WireWriter wire, Principal principal, TaskCallbacks callbacks) {
    return callbacks == null ? StoredPrincipal.write(wire, principal)
        : write(write(StoredPrincipal.writeBeforeMore(wire, principal), callbacks.onSuccess), callbacks.onFailure);
  }

  private static WireWriter write(WireWriter wire, Callback callback) {
    return callback == null ? wire.nullableText(null)
        : wire.nullableText(callback.method()).bool(callback.takesOutcome()).bytes(callback.bound());
  }

  /** Reads what follows the principal. Returns null for a task that is not of an interface. */
  public static TaskCallbacks readFrom(WireReader wire) {
    return wire.remaining() == 0 ? null : new TaskCallbacks(read(wire), read(wire));
  }

  private static Callback read(WireReader wire) {
    String method = wire.nullableText();
    return method == null ? null : new Callback(method, wire.bool(), wire.buffer());
  }
}
