package com.example.counter;

import io.borough.Borough;
import io.borough.ConfiguredBoroughVerticle;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import java.util.concurrent.TimeUnit;

/** The node and its HTTP server. Any number of its instances share one node. */
public final class CounterNode extends ConfiguredBoroughVerticle {
  private HttpServer server;

  /** Deploys what every node runs, in production and in tests. */
  static Future<?> deploy(Vertx vertx, Borough borough) {
    return Future.all(
        CounterActor.deploy(borough),
        vertx.deployVerticle(new Logbook()),
        borough.expose("counters", "counter/*")); // an address of the event bus
  }

  @Override
  protected Future<?> deployments(Borough borough) { // before the node takes requests
    return deploy(vertx, borough);
  }

  @Override
  public Future<?> start() {
    int port = Integer.parseInt(config().getString("http.port", "8080")); // a system property is text
    return super.start()
        .compose(up -> vertx.executeBlocking(this::createServer)) // on a worker, because it loads many classes
        .compose(created -> server.listen(port, config().getString("http.host", "127.0.0.1")));
  }

  private HttpServer createServer() {
    server = vertx.createHttpServer(new HttpServerOptions().setHttp2ClearTextEnabled(false) // every body can pause
        .setMaxWebSocketFrameSize(2 << 20).setMaxWebSocketMessageSize(2 << 20)); // a message may have 1 MiB
    return server.requestHandler(Routes.of(vertx, borough()));
  }

  @Override
  public Future<?> stop() {
    return server.shutdown(10, TimeUnit.SECONDS).compose(closed -> super.stop()); // open requests finish first
  }
}
