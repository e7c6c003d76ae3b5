package io.borough.examples.hosts;

import io.borough.Borough;
import io.borough.examples.embedding.ClusteredMain;
import io.borough.examples.media.Logbook;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** An application that has only the guide's lines for its Vert.x and its node, and then the README's handler. */
final class GuideApplication {
  private GuideApplication() {}

  /** Takes the file of the load's configuration, and the host's address. */
  public static void main(String[] arguments) throws IOException {
    JsonObject config = new JsonObject(Files.readString(Path.of(arguments[0])));
    config.remove("borough");
    DeploymentOptions configured = new DeploymentOptions().setConfig(config);
    Vertx vertx = ClusteredMain.start(arguments[1]);
    vertx.deployVerticle(new Logbook()).await();
    vertx.deployVerticle(new PlainConsumers(), configured).await();
    vertx.deployVerticle(new PartitionLoad(Borough.shared(vertx)), configured).await();
    vertx.deployVerticle(new BusLoad(), configured).await();
  }
}
