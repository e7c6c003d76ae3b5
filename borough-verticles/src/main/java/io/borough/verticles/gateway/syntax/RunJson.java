package io.borough.verticles.gateway.syntax;

import io.borough.codec.Codec;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;

/** Reads what a workflow stores, for the gateway and the command, which do not depend on the module of workflows. */
public final class RunJson {
  public static final String RUN_KEY = ":run";
  /** Four digits follow, which are the step's number. */
  public static final String STEP_KEYS = ":steps/";
  /** The run's version follows. The timer has the run look for steps without their work. */
  public static final String VERSION_TIMERS = "version-";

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

  private static JsonObject objectOf(Buffer stored) {
    try {
      JsonObject json = Codec.json().decode(stored);
      return json == null ? new JsonObject() : json;
    } catch (RuntimeException e) { // the callers miss their fields
      return new JsonObject();
    }
  }
}
