package io.borough.examples.identity;

import io.borough.Borough;
import io.borough.Interceptor;
import io.borough.web.BoroughWeb;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.handler.AuthenticationHandler;
import io.vertx.ext.web.handler.BodyHandler;

/** Deploys the seats, and serves them to users who have logged in. */
public final class SeatApplication {
  private SeatApplication() {}

  /** Deploys the seats, which only known users may call. */
  public static Future<?> deploy(Borough borough) {
    // snippet: identity-required
    borough.interceptIncoming(Interceptor.requireUser(call ->
        !call.partition().startsWith("seat/staff-") || call.principal().claims().getBoolean("staff", false)));
    // end
    return borough.deployService("seat/*", Seat.class, SeatActor::new);
  }

  /** Returns the application's routes. */
  public static Router router(Vertx vertx, Borough borough, AuthenticationHandler login) {
    Router router = Router.router(vertx);
    // snippet: identity-routes
    router.route().failureHandler(BoroughWeb.failureHandler());
    router.route().handler(BodyHandler.create(false)).handler(login);
    router.post("/seats/:id/hold").respond(routing ->
        borough.run(Seat.class, "seat/" + routing.pathParam("id"), BoroughWeb.requestOptions(routing), Seat::hold));
    // end
    // snippet: identity-service
    router.post("/api/seats/:id/:method")
        .handler(BoroughWeb.serviceHandler(borough, Seat.class, routing -> "seat/" + routing.pathParam("id")));
    // end
    return router;
  }
}
