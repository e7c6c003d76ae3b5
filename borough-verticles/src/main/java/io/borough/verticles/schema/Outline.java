package io.borough.verticles.schema;

import io.borough.impl.schema.ActorSchema;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;

/**
 * The names that a node has deployed when it starts, each list sorted.
 *
 * @param patterns those of actors and of functions that take turns
 * @param tasks the stored names
 * @param taskTypes has the tasks of interfaces as its methods
 */
record Outline(List<String> patterns, List<String> tasks, ActorSchema taskTypes) {
  static final Outline EMPTY = new Outline(List.of(), List.of(), ActorSchema.EMPTY);
  private static final Integer FORMAT = 1;

  /** Reads what {@link #toJson} has returned, and throws for anything else. */
  static Outline of(JsonObject json) {
    if (!FORMAT.equals(json.getValue("format"))) {
      throw new IllegalArgumentException("the format is not " + FORMAT);
    }
    return new Outline(texts(json.getJsonArray("patterns")), texts(json.getJsonArray("tasks")),
        json.containsKey("taskTypes") ? SchemaJson.readActor(json.getJsonObject("taskTypes")) : ActorSchema.EMPTY);
  }

  private static List<String> texts(JsonArray array) {
    return array.stream().map(Object::toString).toList();
  }

  JsonObject toJson() {
    JsonObject json =
        JsonObject.of("format", FORMAT, "patterns", new JsonArray(patterns), "tasks", new JsonArray(tasks));
    return taskTypes.equals(ActorSchema.EMPTY) ? json : json.put("taskTypes", SchemaJson.write(taskTypes));
  }
}
