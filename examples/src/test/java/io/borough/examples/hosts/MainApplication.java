package io.borough.examples.hosts;

import io.borough.Borough;
import io.borough.examples.media.Logbook;
import io.borough.options.BoroughOptions;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** An application whose node or client has a Vert.x of its own, on which the application's verticles run too. */
final class MainApplication {
  private MainApplication() {}

  /** Takes the file of the configuration. */
  public static void main(String[] arguments) throws IOException {
    JsonObject config = new JsonObject(Files.readString(Path.of(arguments[0])));
    DeploymentOptions configured = new DeploymentOptions().setConfig(config);
    Borough borough = Borough.create(new BoroughOptions(config.getJsonObject("borough")));
    borough.start(() -> config.getBoolean("holdsData")
            ? borough.deploy(Logbook::new, new DeploymentOptions())
            : Future.succeededFuture())
        .compose(up -> borough.ring())
        .map(ring -> Vertx.currentContext().owner()) // a caller without a context is answered on one of the node's
        .compose(vertx -> vertx.deployVerticle(new PlainConsumers(), configured)
            .compose(consuming -> vertx.deployVerticle(new PartitionLoad(borough), configured))
            .compose(writing -> vertx.deployVerticle(new BusLoad(), configured)))
        .onFailure(failure -> {
          failure.printStackTrace();
          Runtime.getRuntime().halt(1);
        });
  }
}
