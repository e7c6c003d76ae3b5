package com.example.counter;

import io.borough.Borough;
import io.borough.ChangeOptions;
import io.borough.options.RequestOptions;
import io.borough.web.BoroughHealth;
import io.borough.web.BoroughWeb;
import io.borough.web.FeedResponses;
import io.borough.web.OpenApi;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.Message;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.healthchecks.HealthChecks;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.handler.BodyHandler;
import io.vertx.ext.web.healthchecks.HealthCheckHandler;

/** The HTTP routes. Any node serves every counter and every log. */
final class Routes {
  private Routes() {}

  static Router of(Vertx vertx, Borough borough) {
    Router router = Router.router(vertx);
    // Put the handler of your login here. The routes below then make their calls for its user.
    // Streams come before the BodyHandler, which reads the whole body of each later route into memory.
    router.post("/logs/:name").handler(BoroughWeb.streamHandler(borough, "log/:name"));
    // Behind a proxy that route answers after the upload. A socket answers each line at once.
    router.get("/logs/:name/socket").handler(BoroughWeb.exchangeHandler(borough, "log/:name"));
    router.get("/logs/:name")
        .handler(BoroughWeb.streamHandler(borough, "log/:name", new RequestOptions().addHeader("action", "read")));

    router.route().handler(BodyHandler.create(false).setBodyLimit(4_096));
    router.post("/partitions/counter%2F:name/requests/:method")
        .handler(BoroughWeb.serviceHandler(borough, Counter.class, routing -> "counter/" + routing.pathParam("name")));
    router.get("/").handler(routing -> routing.response().sendFile("counter.html").onFailure(routing::fail));
    router.get("/borough.js").handler(BoroughWeb.clientHandler()); // with which the page uses the next two routes
    router.post("/counters/:name/:method").handler(BoroughWeb.serviceHandler(borough, Counter.class, "counter/:name"));
    router.get("/counters/:name/changes").handler(
        BoroughWeb.changesHandler(borough, "counter/:name", Counter.COUNT, new ChangeOptions().setSnapshot(true)));
    router.post("/visits").respond(routing -> countVisit(vertx));
    router.get("/openapi").respond(routing -> vertx.executeBlocking(() -> OpenApi.of(Counter.class)));
    router.get("/changes").handler(routing ->
        FeedResponses.pipe(routing.request(), borough, "counter/", Counter.COUNT, new ChangeOptions()));

    HealthChecks checks = BoroughHealth.register(HealthChecks.create(vertx), borough);
    router.get("/ready").handler(HealthCheckHandler.createWithHealthChecks(checks));
    router.get("/cluster").respond(routing -> borough.ring()
        .map(ring -> JsonObject.of("nodes", ring.nodes().size(), "settled", ring.isSettled())));
    router.route().failureHandler(BoroughWeb.failureHandler());
    return router;
  }

  /** Calls a counter at its exposed address, as any verticle can that knows only the event bus. */
  private static Future<Long> countVisit(Vertx vertx) {
    DeliveryOptions add = new DeliveryOptions().addHeader("partition", "counter/visits").addHeader("action", "add");
    return vertx.eventBus().<Long>request("counters", JsonObject.of("amount", 1), add).map(Message::body);
  }
}
