package io.borough.examples.hosts;

import io.borough.Borough;
import io.borough.ConfiguredBoroughVerticle;
import io.borough.examples.bus.BusRefresh;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.launcher.application.HookContext;
import io.vertx.launcher.application.VertxApplication;
import io.vertx.launcher.application.VertxApplicationHooks;

/** An application that Vert.x's launcher runs on a clustered Vert.x: with a node, with a client, or without Borough. */
public final class LaunchedApplication extends VerticleBase {
  /** Runs the launcher, with TLS on the event bus if the configuration has the object {@code tls}. */
  public static void main(String[] arguments) {
    new VertxApplication(arguments, new VertxApplicationHooks() {
      private JsonObject tls;

      @Override
      public JsonObject afterConfigParsed(JsonObject config) {
        tls = config.getJsonObject("tls");
        return config;
      }

      @Override
      public void beforeStartingVertx(HookContext launch) {
        if (tls != null) {
          launch.vertxOptions().getEventBusOptions().setSsl(true).setTrustAll(false).setClientAuth(ClientAuth.REQUIRED)
              .setTrustOptions(new PemTrustOptions().addCertPath(tls.getString("trustPath")))
              .setKeyCertOptions(
                  new PemKeyCertOptions().setCertPath(tls.getString("certPath")).setKeyPath(tls.getString("keyPath")));
        }
      }
    }).launch();
  }

  /** The application's consumers are older than its node. */
  @Override
  public Future<?> start() {
    DeploymentOptions configured = new DeploymentOptions().setConfig(config());
    return vertx.deployVerticle(new PlainConsumers(), configured)
        .compose(consuming -> config().containsKey("borough")
            ? vertx.deployVerticle(Node.class.getName(), configured) // by name, since a host may lack Borough's classes
            : vertx.deployVerticle(new BusRefresh()))
        .compose(started -> vertx.deployVerticle(new BusLoad(), configured));
  }

  /** The node or the client, with the README's handler and the load. */
  public static final class Node extends ConfiguredBoroughVerticle {
    @Override
    protected Future<?> deployments(Borough borough) {
      return config().getBoolean("holdsData") ? vertx.deployVerticle(ReleasedLogbook.orPresent(config()))
          : Future.succeededFuture();
    }

    @Override
    public Future<?> start() {
      DeploymentOptions configured = new DeploymentOptions().setConfig(config());
      return super.start().compose(up -> vertx.deployVerticle(new PartitionLoad(borough()), configured));
    }
  }
}
