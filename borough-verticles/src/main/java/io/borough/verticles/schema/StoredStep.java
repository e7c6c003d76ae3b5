package io.borough.verticles.schema;

import io.borough.impl.schema.ActorSchema;
import io.borough.impl.schema.Shape;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.util.Optional;

/**
 * A workflow's step that has a result. docs/reference/workflows.md has the format.
 *
 * @param receiver the partition of a call, or null for a task
 * @param method for a task with the name of its interface
 * @param hasStoredName whether that is the stored name. The release of level 12 has written only the Java name
 */
record StoredStep(String name, String receiver, String method, boolean hasStoredName, Buffer result) {
  static final String RUN = ":run";
  static final String STEPS = ":steps/";

  static boolean isOfWorkflow(ActorSchema schema) {
    return Shape.BYTES.equals(schema.values().get("run")) && schema.tables().containsKey("steps");
  }

  /** Takes the value {@link #RUN}, or null. */
  static boolean isOpenRun(Buffer row) {
    return row != null && !parse(row).containsKey("ended");
  }

  /** Reads a row of {@link #STEPS}. Its undo is left out, since a replay makes a new one if that no longer fits. */
  static Optional<StoredStep> in(Buffer row) {
    JsonObject step = parse(row);
    if ("CHILD".equals(step.getValue("kind")) && step.getValue("result") != null) {
      // The schema has the type of a child's result only within that of its status.
      step.put("method", "status").put("result", JsonObject.of("result", step.getValue("result")));
    }
    String method = step.getString("task", step.getString("method"));
    return method == null || step.getValue("result") == null ? Optional.empty()
        : Optional.of(new StoredStep(step.getString("name"), step.getString("partition"), method,
            step.containsKey("task"), Json.encodeToBuffer(step.getValue("result"))));
  }

  /** A damaged row blocks its run, and says nothing about a deployment. */
  private static JsonObject parse(Buffer row) {
    try {
      return new JsonObject(row);
    } catch (DecodeException e) {
      return new JsonObject();
    }
  }

  /** Returns whether the step has called a task. A Java name that no task has may stand for any stored name. */
  boolean isOfTask(String storedName, ActorSchema tasks) {
    return storedName.equals(method) || !hasStoredName && !tasks.methods().containsKey(method)
        && storedName.endsWith("." + method.substring(method.indexOf('.') + 1));
  }
}
