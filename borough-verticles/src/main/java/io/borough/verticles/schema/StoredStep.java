package io.borough.verticles.schema;

import io.borough.impl.schema.ActorSchema;
import io.borough.impl.schema.Hazard.Holder;
import io.borough.impl.schema.Shape;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;

/**
 * The result of a workflow's step, or the arguments of its undo. docs/reference/workflows.md has the format.
 *
 * @param receiver the partition of a call, or null for a task
 * @param method for a task with the name of its interface
 * @param hasStoredName whether that is the stored name. The release of level 12 has written only the Java name
 */
record StoredStep(String name, String receiver, String method, boolean hasStoredName, Holder holder, Buffer json) {
  static final String RUN = ":run";
  static final String STEPS = ":steps/";

  static boolean isOfWorkflow(ActorSchema schema) {
    return Shape.BYTES.equals(schema.values().get("run")) && schema.tables().containsKey("steps");
  }

  /** Takes the value {@link #RUN}, or null. */
  static boolean isOpenRun(Buffer row) {
    return row != null && !parse(row).containsKey("ended");
  }

  /** Returns what a row of {@link #STEPS} holds in the types of the application. */
  static List<StoredStep> in(Buffer row) {
    JsonObject step = parse(row);
    String task = step.getString("task");
    String method = task != null ? task : step.getString("method");
    String name = step.getString("name");
    String receiver = step.getString("partition");
    List<StoredStep> found = new ArrayList<>();
    if (method != null && step.getValue("result") != null) {
      found.add(new StoredStep(name, receiver, method, task != null, Holder.RESULT,
          Json.encodeToBuffer(step.getValue("result"))));
    }
    if (method != null && step.getString("undoArguments") != null) {
      String prefix = receiver != null ? "" : method.substring(0, method.lastIndexOf('.') + 1);
      found.add(new StoredStep(name, receiver, prefix + step.getString("undoMethod"), task != null, Holder.ARGUMENTS,
          Buffer.buffer(step.getString("undoArguments"))));
    }
    return found;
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

  @Override
  public String toString() {
    return (holder == Holder.RESULT ? "the step " : "the undo of the step ") + name;
  }
}
