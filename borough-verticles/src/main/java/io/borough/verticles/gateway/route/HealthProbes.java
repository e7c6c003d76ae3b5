package io.borough.verticles.gateway.route;

import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.info.Health;
import io.borough.info.Health.Check;
import io.borough.verticles.gateway.connection.HttpResponses;
import io.vertx.core.Future;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The liveness and readiness probes: 200 or 503, with the result of each check.
 *
 * <p>The node is live when its event loops respond. It is ready when it is also UP in the ring and is not stopping,
 * knows a leader for every shard, has replicas that have caught up since it started, has the keys of JSON web tokens if
 * it takes such tokens, no other cluster with its cluster's name uses its event bus, no interceptor of that bus cuts
 * it off, and it has threads for turns. Thread: any.
 */
public final class HealthProbes {
  /** 2,000 ms: less than the usual timeout of monitoring systems. */
  private static final long TIMEOUT_MS = 2_000;

  private final GatewayNode node;
  private final BooleanSupplier hasKeys;

  /**
   * Creates the probes of a node.
   *
   * @param hasKeys whether the gateway has the keys that it needs; true without a gateway
   */
  public HealthProbes(GatewayNode node, BooleanSupplier hasKeys) {
    this.node = node;
    this.hasKeys = hasKeys;
  }

  /** Checks whether the node is ready. Never fails. */
  public Future<Health> readiness() {
    Future<Check> quorum = check("quorum", node.quorum());
    Future<Check> caughtUp = check("caught-up", node.caughtUp());
    return Future.all(quorum, caughtUp).map(both -> new Health(node.nodeId(), List.of(
        new Check("cluster", node.otherCluster()),
        new Check("bus", node.onBus() ? node.busTrouble() : "the node's event bus was ended from outside"),
        quorum.result(),
        new Check(Health.JOINED,
            node.stopping() ? "the node is stopping" : node.ready() ? null : "the node is not UP in the ring"),
        eventLoops(),
        new Check("turns", node.whyNoTurns()),
        caughtUp.result(),
        new Check("keys", hasKeys.getAsBoolean() ? null : "the provider of security.jwtKeys has given no keys yet"))));
  }

  private static Future<Check> check(String id, Future<Void> passed) {
    return passed.timeout(TIMEOUT_MS, TimeUnit.MILLISECONDS).transform(done ->
        Future.succeededFuture(new Check(id, done.succeeded() ? null : Failures.messageOf(done.cause()))));
  }

  private Check eventLoops() {
    String blocked = node.blockedLoop();
    return new Check("event-loop", blocked == null ? null : "event loop " + blocked + " is blocked");
  }

  void live(HttpServerRequest request) {
    respond(request, new Health(node.nodeId(), List.of(eventLoops())));
  }

  void ready(HttpServerRequest request) {
    readiness().onSuccess(health -> respond(request, health));
  }

  private static void respond(HttpServerRequest request, Health health) {
    if (!HttpResponses.isOpen(request.response())) {
      return;
    }
    JsonObject json = health.toJson();
    if (!health.isUp()) {
      json.mergeIn(ErrorCode.UNAVAILABLE.failure(health.causes()).toJson());
    }
    HttpResponses.json(request, health.isUp() ? 200 : 503, json.toBuffer());
  }
}
