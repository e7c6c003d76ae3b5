package io.borough.workflows.impl.engine;

import io.borough.Payload;
import io.borough.error.HandlerException;
import io.borough.workflows.WorkflowFailure;
import io.borough.workflows.impl.RecordJson;
import io.borough.workflows.impl.StepRow;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Objects;

/**
 * The outcome that an operator gives a step.
 *
 * @param result JSON; null for a refusal
 * @param refusal null for a success
 */
public record SettledOutcome(Buffer result, HandlerException refusal) {
  /** Begins the id of each timer that carries a settlement. */
  public static final String TIMERS = "settle:";

  /** A settlement as its timer carries it. The revision keeps it from reaching a later step of the same name. */
  record Order(String step, long revision, SettledOutcome outcome) {}

  static HandlerException invalid(String why) {
    return new HandlerException(409, "INVALID_SETTLEMENT", why);
  }

  /** Returns the step of a name among those that need an outcome, or throws unless it can have this one. */
  public StepRow stepAmong(List<StepRow> open, String name) {
    StepRow step = open.stream().filter(each -> each.name.equals(name)).findFirst().orElseThrow(() -> invalid(
        "the step " + name + " is not among the open ones, " + open.stream().map(each -> each.name).toList()));
    if (step.undoes != 0 && refusal != null) {
      throw invalid("an undo cannot be settled as refused: undo the step by hand, and then settle it as a success");
    } else if (!step.hasEffect() && (step.until == null || refusal != null || !result.toString().equals("null"))) {
      throw invalid("a sleep or a wait can only be ended as by its timer, with the result null");
    }
    return step;
  }

  public Buffer toBuffer(StepRow step) {
    return new RecordJson(result).with("step", step.name).with("revision", step.revision)
        .with("failure", refusal == null ? null : RunRefusals.failureOf(null, refusal)).toBuffer();
  }

  /** Returns the text of a timer's payload, which may have been set as JSON, as text or as bytes. */
  public static Buffer textOf(Payload payload) {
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
          new SettledOutcome(json.result(), failure == null ? null : RunRefusals.of(failure)));
    } catch (RuntimeException e) { // also for a field of another type
      throw invalid("the settlement cannot be read: " + e.getMessage());
    }
  }
}
