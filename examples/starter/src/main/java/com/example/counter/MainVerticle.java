package com.example.counter;

import io.borough.Borough;
import io.vertx.config.ConfigRetriever;
import io.vertx.config.ConfigRetrieverOptions;
import io.vertx.config.ConfigStoreOptions;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.json.JsonObject;
import java.util.concurrent.TimeUnit;

/** Starts the node and the HTTP server. Any number of its instances share one node. */
public final class MainVerticle extends VerticleBase {
  private HttpServer server;

  @Override
  public Future<?> start() {
    if (!config().containsKey("borough")) { // the launcher only warns of a file that it cannot read
      return Future.failedFuture("The configuration has no object \"borough\": pass a valid JSON file as --conf");
    }
    ConfigRetriever retriever = ConfigRetriever.create(vertx, new ConfigRetrieverOptions()
        .addStore(new ConfigStoreOptions().setType("json").setConfig(config()))
        .addStore(new ConfigStoreOptions().setType("sys"))
        .addStore(new ConfigStoreOptions().setType("env")));
    // Two steps run on a worker: they load many classes, which takes seconds on a busy machine.
    Future<JsonObject> retrieved = vertx.executeBlocking(retriever::getConfig).compose(reading -> reading);
    return retrieved.eventually(retriever::close).compose(config -> vertx.executeBlocking(() -> create(config))
        .compose(borough -> borough.start(() -> deploy(vertx, borough)))
        .compose(started ->
            server.listen(config.getInteger("http.port", 8080), config.getString("http.host", "127.0.0.1"))));
  }

  /** Deploys what every node runs, in production and in tests. */
  static Future<?> deploy(Vertx vertx, Borough borough) {
    return Future.all(
        CounterActor.deploy(borough),
        vertx.deployVerticle(new Logbook()),
        borough.expose("counters", "counter/*")); // an address of the event bus
  }

  private Borough create(JsonObject config) {
    Borough borough = Borough.shared(vertx, config);
    server = vertx.createHttpServer(new HttpServerOptions().setHttp2ClearTextEnabled(false)) // every body can be paused
        .requestHandler(Routes.of(vertx, borough));
    return borough;
  }

  @Override
  public Future<?> stop() {
    return server.shutdown(10, TimeUnit.SECONDS); // open requests finish; the node stops afterwards
  }
}
