package com.example.counter;

import io.borough.ClusteredVertx;
import io.vertx.core.Deployable;
import io.vertx.core.VertxBuilder;
import io.vertx.core.VertxOptions;
import io.vertx.core.json.JsonObject;
import io.vertx.launcher.application.VertxApplication;
import io.vertx.launcher.application.VertxApplicationHooks;
import java.util.function.Supplier;

/** Has Vert.x's launcher deploy the node, with its {@code --conf}, the system properties and the environment. */
public final class Main implements VertxApplicationHooks {
  private JsonObject config;

  public static void main(String[] arguments) {
    new VertxApplication(arguments, new Main()).launch();
  }

  @Override
  public JsonObject afterConfigParsed(JsonObject file) {
    config = file == null ? new JsonObject() : file; // without the object "borough" no node starts
    try {
      KnownKeys.check(config); // before the keys of other programs join it
    } catch (IllegalArgumentException e) {
      System.err.println(e.getMessage()); // the launcher ends, but does not log what a hook throws
      throw e;
    }
    System.getProperties().stringPropertyNames().forEach(name -> config.put(name, System.getProperty(name)));
    System.getenv().forEach(config::put);
    return config;
  }

  @Override
  public VertxBuilder createVertxBuilder(VertxOptions options) {
    return ClusteredVertx.builder(config).with(options); // the Vert.x is clustered only with --cluster
  }

  @Override
  public Supplier<? extends Deployable> verticleSupplier() {
    return CounterNode::new;
  }
}
