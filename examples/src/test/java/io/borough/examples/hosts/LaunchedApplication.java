package io.borough.examples.hosts;

import io.borough.Borough;
import io.borough.ConfiguredBoroughVerticle;
import io.borough.examples.media.Logbook;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;

/** An application that Vert.x's launcher runs on a clustered Vert.x: with a node, with a client, or with neither. */
public final class LaunchedApplication extends VerticleBase {
  /** The application's consumers are older than its node. */
  @Override
  public Future<?> start() {
    DeploymentOptions configured = new DeploymentOptions().setConfig(config());
    return vertx.deployVerticle(new PlainConsumers(), configured)
        .compose(consuming -> config().containsKey("borough")
            ? vertx.deployVerticle(new Node(), configured) : Future.succeededFuture())
        .compose(started -> vertx.deployVerticle(new BusLoad(), configured));
  }

  /** The node or the client, with the README's handler and the load. */
  public static final class Node extends ConfiguredBoroughVerticle {
    @Override
    protected Future<?> deployments(Borough borough) {
      return config().getBoolean("holdsData") ? vertx.deployVerticle(new Logbook())
          : Future.succeededFuture();
    }

    @Override
    public Future<?> start() {
      DeploymentOptions configured = new DeploymentOptions().setConfig(config());
      return super.start().compose(up -> vertx.deployVerticle(new PartitionLoad(borough()), configured));
    }
  }
}
