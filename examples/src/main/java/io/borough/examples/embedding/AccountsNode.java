package io.borough.examples.embedding;

import io.borough.Borough;
import io.borough.ConfiguredBoroughVerticle;
import io.borough.examples.transfer.Account;
import io.borough.examples.transfer.AccountActor;
import io.borough.web.BoroughHealth;
import io.borough.web.BoroughWeb;
import io.vertx.core.Future;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.healthchecks.HealthChecks;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.BodyHandler;
import io.vertx.ext.web.healthchecks.HealthCheckHandler;
import java.util.concurrent.TimeUnit;

// snippet: accounts-node
/** Serves accounts over HTTP. Any number of its instances share one node. */
final class AccountsNode extends ConfiguredBoroughVerticle {
  private HttpServer server;

  @Override
  protected Future<?> deployments(Borough borough) {
    return borough.deployService("account/*", Account.class, AccountActor::new);
  }

  @Override
  public Future<?> start() {
    server = vertx.createHttpServer(new HttpServerOptions().setHttp2ClearTextEnabled(false)
        .setMaxWebSocketFrameSize(2 << 20).setMaxWebSocketMessageSize(2 << 20)); // a message may have 1 MiB
    int port = Integer.parseInt(config().getString("http.port", "8080")); // a system property is text
    return super.start().compose(up -> server.requestHandler(router(borough()))
        .listen(port, config().getString("http.host", "127.0.0.1")));
  }

  private Router router(Borough borough) {
    Router router = Router.router(vertx);
    router.route().handler(BodyHandler.create(false).setBodyLimit(1_024));
    router.put("/accounts/:name")
        .respond(routing -> borough.run(Account.class, partition(routing), account -> account.open(cents(routing))));
    router.post("/accounts/:name/credits")
        .respond(routing -> borough.run(Account.class, partition(routing), account -> account.credit(cents(routing))));
    router.get("/accounts/:name").respond(routing ->
        borough.call(Account.class, partition(routing), Account::balance).map(n -> JsonObject.of("cents", n)));

    HealthChecks checks = BoroughHealth.register(HealthChecks.create(vertx), borough);
    router.get("/ready").handler(HealthCheckHandler.createWithHealthChecks(checks));
    router.route().failureHandler(BoroughWeb.failureHandler());
    return router;
  }

  private static String partition(RoutingContext routing) {
    return "account/" + routing.pathParam("name");
  }

  private static long cents(RoutingContext routing) {
    String body = String.valueOf(routing.body().asString());
    return body.matches("[0-9]{1,18}") ? Long.parseLong(body) : 0; // the account refuses 0 with the status 400
  }

  @Override
  public Future<?> stop() {
    return server.shutdown(10, TimeUnit.SECONDS).compose(closed -> super.stop()); // open requests finish first
  }
}
// end
