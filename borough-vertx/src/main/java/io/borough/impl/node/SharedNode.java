package io.borough.impl.node;

import io.borough.Borough;
import io.borough.error.ErrorCode;
import io.borough.options.BoroughOptions;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.core.shareddata.Shareable;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Holds the shared node of one Vert.x. Thread: any. */
public final class SharedNode implements Shareable {
  private Borough node; // guarded by this, as the options are; null until the first call with options
  private Map<String, Object> options;

  private SharedNode() {}

  /** Does what {@link Borough#shared(Vertx, BoroughOptions)} says. */
  public static Borough of(Vertx vertx, BoroughOptions options) {
    BoroughOptions own;
    try {
      own = new BoroughOptions(options).validate();
    } catch (IllegalArgumentException e) {
      throw ErrorCode.INVALID_OPTION.failure(e.getMessage(), e);
    }
    return holder(vertx).getOrCreate(vertx, own);
  }

  /** Does what {@link Borough#shared(Vertx, JsonObject)} says. */
  public static Borough of(Vertx vertx, JsonObject config) {
    return of(vertx, ApplicationConfig.read(Objects.requireNonNull(config, "config")));
  }

  /** Does what {@link Borough#shared(Vertx)} says. */
  public static Borough of(Vertx vertx) {
    return holder(vertx).get();
  }

  private static SharedNode holder(Vertx vertx) {
    return PerVertx.get(Objects.requireNonNull(vertx, "vertx"), SharedNode.class, SharedNode::new);
  }

  private synchronized Borough getOrCreate(Vertx vertx, BoroughOptions wanted) {
    Map<String, Object> values = ApplicationConfig.flatten(wanted.toJson());
    if (node == null) {
      node = BoroughFactory.create(vertx, wanted);
      options = values;
      if (node instanceof AbstractNode own) {
        own.share();
        own.interceptors().share();
      }
    }
    List<String> different = values.keySet().stream().filter(name -> !values.get(name).equals(options.get(name)))
        .toList();
    if (!different.isEmpty()) { // without the values, which may be secrets
      throw ErrorCode.INVALID_OPTION.failure(String.join(", ", different) + ": the shared node of this Vert.x was"
          + " created with another value. Pass the same options, or call Borough.shared(vertx) without options, or"
          + " create a second node by Borough.create");
    }
    return node;
  }

  private synchronized Borough get() {
    if (node == null) {
      throw ErrorCode.NOT_STARTED.failure("this Vert.x has no shared node yet: Borough.shared with options creates it");
    }
    return node;
  }
}
