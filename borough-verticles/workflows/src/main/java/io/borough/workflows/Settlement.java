package io.borough.workflows;

import io.borough.Payload;
import io.borough.error.HandlerException;
import io.borough.workflows.impl.Arguments;
import io.borough.workflows.impl.RecordJson;
import io.borough.workflows.impl.StepRow;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Objects;

/** The outcome that an operator gives a step by {@link Workflows#settle}. Immutable. */
public final class Settlement {
  /** Begins the id of each timer that carries a settlement. */
  static final String TIMERS = "settle:";

  final Buffer result; // JSON; null for a refusal
  final HandlerException refusal;

  /** A settlement as its timer carries it. The revision keeps it from reaching a later step of the same name. */
  record Order(String step, long revision, Settlement outcome) {}

  private Settlement(Buffer result, HandlerException refusal) {
    this.result = result;
    this.refusal = refusal;
  }

  /**
   * Says that a task, a call or an undo has had its effect, or that the time of a sleep or a timeout is up.
   *
   * @param result of the type that the task or call returns, and of less than 64 KiB as JSON; null for the other steps
   * @param <T> the result's type
   * @return the settlement
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when the result has no JSON form
   */
  public static <T> Settlement succeeded(T result) {
    Buffer json = Arguments.callWith(result).arguments();
    return new Settlement(json.getByte(0) == '[' ? json.getBuffer(1, json.length() - 1) : json, null);
  }

  /**
   * Says that a task or a call has had no effect, and will have none.
   *
   * @param refusal what the step's {@link Step#await} throws
   * @return the settlement
   */
  public static Settlement refused(HandlerException refusal) {
    return new Settlement(null, Objects.requireNonNull(refusal, "refusal"));
  }

  static HandlerException invalid(String why) {
    return new HandlerException(409, "INVALID_SETTLEMENT", why);
  }

  /** Returns the step of a name among those that need an outcome, or throws unless it can have this one. */
  StepRow stepAmong(List<StepRow> open, String name) {
    StepRow step = open.stream().filter(each -> each.name.equals(name)).findFirst().orElseThrow(() -> invalid(
        "the step " + name + " is not among the open ones, " + open.stream().map(each -> each.name).toList()));
    if (step.undoes != 0 && refusal != null) {
      throw invalid("an undo cannot be settled as refused: undo the step by hand, and then settle it as a success");
    } else if (!step.hasEffect() && (step.until == null || refusal != null || !result.toString().equals("null"))) {
      throw invalid("a sleep or a wait can only be ended as by its timer, with the result null");
    }
    return step;
  }

  Buffer toBuffer(StepRow step) {
    return new RecordJson(result).with("step", step.name).with("revision", step.revision)
        .with("failure", refusal == null ? null : WorkflowFailure.of(null, refusal)).toBuffer();
  }

  /** Returns the text of a timer's payload, which may have been set as JSON, as text or as bytes. */
  static Buffer textOf(Payload payload) {
    Object body = payload.body();
    return body instanceof Buffer bytes ? bytes
        : body instanceof JsonObject json ? json.toBuffer() : Buffer.buffer(String.valueOf(body));
  }

  static Order read(Buffer text) {
    try {
      RecordJson json = RecordJson.read(text);
      WorkflowFailure failure = json.failure("failure");
      if ((failure == null) == (json.result() == null)) {
        throw new IllegalArgumentException("it needs either a result or a failure");
      }
      return new Order(json.required("step"),
          Objects.requireNonNull(json.fields().getLong("revision"), "the field revision is missing"),
          new Settlement(json.result(), failure == null ? null : failure.toException()));
    } catch (RuntimeException e) { // also for a field of another type
      throw invalid("the settlement cannot be read: " + e.getMessage());
    }
  }
}
