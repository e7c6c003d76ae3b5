package io.borough.examples.media;

import io.borough.Borough;
import io.borough.ConfiguredBoroughVerticle;
import io.borough.options.BusOptions;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;

// snippet: media-node
/** The main verticle: a node with the options of its configuration, its handlers, and the verticles that use it. */
public final class MediaNode extends ConfiguredBoroughVerticle {
  @Override
  protected Future<?> deployments(Borough borough) { // before the node takes requests
    return Future.all(
        vertx.deployVerticle(Recorder::new, new DeploymentOptions().setInstances(2)),
        vertx.deployVerticle(new Logbook()));
  }

  @Override
  public Future<?> start() {
    DeploymentOptions configured = new DeploymentOptions().setConfig(config());
    return super.start()
        .compose(up -> borough().expose("logs", "log/*", new BusOptions().setIdempotent(true)))
        .compose(exposed -> vertx.deployVerticle(new Sensor(), configured))
        .compose(sensing -> vertx.deployVerticle(new MediaRoutes(), configured));
  }
}
// end
