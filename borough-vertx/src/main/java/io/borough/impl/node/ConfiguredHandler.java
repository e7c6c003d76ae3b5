package io.borough.impl.node;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.options.DeletedOptions;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * A verticle that the configuration of a {@link io.borough.BoroughVerticle} names.
 *
 * @param place where the configuration has it, for failures
 */
record ConfiguredHandler(String place, String main, DeploymentOptions options) {
  private static final String KEY = "handlers";
  private static final String MAIN = "main";

  /** Returns the handlers of a configuration, or throws {@code INVALID_OPTION}. */
  static List<ConfiguredHandler> allOf(JsonObject config) {
    if (!(config.getValue(KEY, new JsonArray()) instanceof JsonArray handlers)) {
      throw ErrorCode.INVALID_OPTION.failure(KEY + ": must be an array");
    }
    return IntStream.range(0, handlers.size()).mapToObj(i -> of(KEY + "[" + i + "]",
        handlers.getValue(i) instanceof JsonObject fields ? fields : JsonObject.of(MAIN, handlers.getValue(i))))
        .toList();
  }

  /** Returns the rest of a configuration. */
  static JsonObject without(JsonObject config) {
    JsonObject rest = new JsonObject(new LinkedHashMap<>(config.getMap()));
    rest.remove(KEY);
    return rest;
  }

  private static ConfiguredHandler of(String place, JsonObject fields) {
    if (!(fields.getValue(MAIN) instanceof String main)) {
      throw ErrorCode.INVALID_OPTION.failure(place + ": must be a class name, or an object that has one as \"main\"");
    }
    for (Map.Entry<String, Object> field : fields) {
      if (!field.getKey().equals(MAIN) && !isRead(field)) {
        throw ErrorCode.INVALID_OPTION.failure(place + "." + field.getKey() + ": "
            + DeletedOptions.stepOf(field.getKey())
                .orElse("Vert.x's DeploymentOptions have no such option, or do not take this value for it"));
      }
    }
    DeploymentOptions options = new DeploymentOptions(fields);
    if (options.getInstances() < 1) {
      throw ErrorCode.INVALID_OPTION.failure(place + ".instances: must be at least 1, not " + options.getInstances());
    }
    return new ConfiguredHandler(place, main, options);
  }

  /** Vert.x skips unknown fields and values of other types. */
  private static boolean isRead(Map.Entry<String, Object> field) {
    JsonObject given = JsonObject.of(field.getKey(), field.getValue());
    try {
      return given.equals(
          JsonObject.of(field.getKey(), new DeploymentOptions(given).toJson().getValue(field.getKey())));
    } catch (IllegalArgumentException | ClassCastException e) {
      return false;
    }
  }

  Future<String> deploy(Vertx vertx) {
    return Future.succeededFuture().compose(now -> vertx.deployVerticle(main, options))
        .recover(cause -> Future.failedFuture(cause instanceof BoroughException ? cause
            : ErrorCode.INVALID_OPTION.failure(place + ": " + main + " was not deployed: " + cause, cause)));
  }
}
