package io.borough.examples.shop;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** The other company: an HTTP server that charges cards and refunds charges, once for each idempotency key. */
public final class PaymentProvider {
  private final Function<String, Future<Boolean>> approval;
  private final Map<String, JsonObject> charges = new ConcurrentHashMap<>(); // by their keys
  private final Map<String, JsonObject> refunds = new ConcurrentHashMap<>(); // the refunded charges, likewise

  /**
   * Creates a provider.
   *
   * @param approval decides whether a card may be charged
   */
  public PaymentProvider(Function<String, Future<Boolean>> approval) {
    this.approval = approval;
  }

  /** Listens on a free port of this machine until Vert.x is closed, and returns the address. */
  public Future<URI> listen(Vertx vertx) {
    return vertx.createHttpServer().requestHandler(this::answer).listen(0, "127.0.0.1")
        .map(server -> URI.create("http://127.0.0.1:" + server.actualPort()));
  }

  /** Returns the cents that a card was charged, less its refunds. */
  public long taken(String card) {
    return sum(charges, card) - sum(refunds, card);
  }

  private static long sum(Map<String, JsonObject> charges, String card) {
    return charges.values().stream().filter(charge -> charge.getString("card").equals(card))
        .mapToLong(charge -> charge.getLong("cents")).sum();
  }

  private void answer(HttpServerRequest request) {
    String key = request.getHeader("Idempotency-Key");
    request.body().map(JsonObject::new)
        .compose(body -> request.path().equals("/refunds") ? refund(key, body) : charge(key, body))
        .onComplete(done -> request.response().setStatusCode(done.failed() ? 400 : done.result() ? 200 : 402)
            .end(JsonObject.of("id", key).toBuffer()));
  }

  private Future<Boolean> charge(String key, JsonObject charge) {
    return approval.apply(charge.getString("card")).map(approved -> {
      if (approved) {
        charges.putIfAbsent(key, charge);
      }
      return approved;
    });
  }

  private Future<Boolean> refund(String key, JsonObject refund) {
    refunds.putIfAbsent(key, charges.get(refund.getString("id")));
    return Future.succeededFuture(true);
  }
}
