package com.example.counter;

import io.borough.Borough;
import io.borough.ChangeOptions;
import io.borough.web.BoroughHealth;
import io.borough.web.BoroughWeb;
import io.borough.web.FeedResponses;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.healthchecks.HealthChecks;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.healthchecks.HealthCheckHandler;

/** The HTTP routes. Any node serves every counter. */
final class Routes {
  private Routes() {}

  static Router of(Vertx vertx, Borough borough) {
    Router router = Router.router(vertx);
    router.post("/counters/:name").respond(routing -> counter(borough, routing).add(amount(routing)));
    router.get("/counters/:name").respond(routing -> counter(borough, routing).count());
    router.get("/changes").handler(routing ->
        FeedResponses.pipe(routing.request(), borough, "counter/", Counter.COUNT, new ChangeOptions()));

    HealthChecks checks = BoroughHealth.register(HealthChecks.create(vertx), borough);
    router.get("/ready").handler(HealthCheckHandler.createWithHealthChecks(checks));
    router.get("/cluster").respond(routing -> borough.ring()
        .map(ring -> JsonObject.of("nodes", ring.nodes().size(), "settled", ring.isSettled())));
    router.route().failureHandler(BoroughWeb.failureHandler());
    return router;
  }

  /** A request that is repeated with its {@code Idempotency-Key} counts once. */
  private static Counter counter(Borough borough, RoutingContext routing) {
    return borough.service(Counter.class, "counter/" + routing.pathParam("name"), BoroughWeb.requestOptions(routing));
  }

  private static long amount(RoutingContext routing) {
    String amount = routing.request().getParam("amount", "1");
    return amount.matches("[0-9]{1,18}") ? Long.parseLong(amount) : 0; // the counter refuses 0 with the status 400
  }
}
