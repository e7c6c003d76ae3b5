package io.borough.verticles.gateway.syntax;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.borough.codec.Codec;
import io.borough.error.HandlerException;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;

/** Reads what a workflow stores, for the gateway and the command, which do not depend on the module of workflows. */
public final class RunJson {
  public static final String RUN_KEY = ":run";
  /** Four digits follow, which are the step's number. */
  public static final String STEP_KEYS = ":steps/";
  /** The run's version follows. The timer has the run look for steps without their work. */
  public static final String VERSION_TIMERS = "version-";

  private static final int OWN_DIGITS = 20; // of a round's id; all rounds of a run share the other twelve
  private static final JsonFactory PARSERS = new JsonFactory();

  /**
   * An item of a workflow's {@code watch}.
   *
   * @param result JSON as the service has written it, so that no number is rounded; null for none
   * @param failure null for none
   */
  public record Status(String id, String state, Buffer result, JsonObject failure) {}

  private RunJson() {}

  /** Returns a run, or null for any other value: a plain actor may use the same key. */
  public static JsonObject run(Buffer stored) {
    JsonObject run = objectOf(stored);
    return Integer.valueOf(1).equals(run.getValue("format")) && run.getValue("state") instanceof String
        && run.containsKey("version") && run.containsKey("open") ? run : null;
  }

  /** Returns a step, or null for any other value. */
  public static JsonObject step(Buffer stored) {
    JsonObject step = objectOf(stored);
    return step.getValue("name") instanceof String && step.getValue("revision") instanceof Number ? step : null;
  }

  /** Returns whether a step needs an outcome, as an uncertain task and a refused undo do too. */
  public static boolean isOpen(JsonObject step) {
    String state = step.getString("state");
    return "OPEN".equals(state) || "UNCERTAIN".equals(state) || "REFUSED".equals(state) && step.containsKey("undoes");
  }

  /** Returns whether two ids belong to one run, which may have continued or been restarted. */
  public static boolean areRoundsOfOneRun(String id, String other) {
    return id.equals(other) || id.length() > OWN_DIGITS && other.endsWith(id.substring(OWN_DIGITS));
  }

  /** Returns the refusal that a run's {@code failure} or {@code refusedSettlement} stands for. */
  public static HandlerException refusal(JsonObject failure) {
    return new HandlerException(failure.getInteger("status"), failure.getString("reason"),
        failure.getString("message", ""), failure.getJsonObject("body"));
  }

  /** Reads a status, or throws a {@link RuntimeException} for any other value. */
  public static Status status(Buffer line) {
    JsonObject fields = objectOf(line);
    if (fields.getValue("id") instanceof String id && fields.getValue("state") instanceof String state) {
      return new Status(id, state, resultOf(line), fields.getJsonObject("failure"));
    }
    throw new IllegalArgumentException("an item lacks its id or its state");
  }

  private static Buffer resultOf(Buffer status) {
    try (JsonParser parser = PARSERS.createParser(status.getBytes())) {
      parser.nextToken();
      for (String field = parser.nextFieldName(); field != null; field = parser.nextFieldName()) {
        boolean isResult = parser.nextToken() != JsonToken.VALUE_NULL && field.equals("result");
        int start = (int) parser.currentTokenLocation().getByteOffset();
        parser.skipChildren().finishToken();
        if (isResult) {
          return status.getBuffer(start, (int) parser.currentLocation().getByteOffset());
        }
      }
      return null;
    } catch (IOException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  private static JsonObject objectOf(Buffer stored) {
    try {
      JsonObject json = Codec.json().decode(stored);
      return json == null ? new JsonObject() : json;
    } catch (RuntimeException e) { // the callers miss their fields
      return new JsonObject();
    }
  }
}
