package io.borough.examples.media;

import io.borough.ClusteredVertx;
import io.vertx.core.VertxBuilder;
import io.vertx.core.VertxOptions;
import io.vertx.core.json.JsonObject;
import io.vertx.launcher.application.VertxApplication;
import io.vertx.launcher.application.VertxApplicationHooks;

// snippet: media-launcher
/** Vert.x's launcher, whose {@code --cluster} takes its options from the object "bus" of the configuration. */
public final class MediaLauncher implements VertxApplicationHooks {
  private JsonObject bus;

  public static void main(String[] arguments) {
    new VertxApplication(arguments, new MediaLauncher()).launch();
  }

  @Override
  public JsonObject afterConfigParsed(JsonObject config) {
    bus = config == null ? null : config.getJsonObject("bus");
    return config;
  }

  @Override
  public VertxBuilder createVertxBuilder(VertxOptions options) {
    return ClusteredVertx.builder(bus).with(options);
  }
}
// end
