package io.borough.examples.shop;

import io.borough.examples.shop.Payments.Receipt;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.BodyHandler;
import io.vertx.ext.web.handler.HttpException;
import java.net.URI;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** The other company: an HTTP server that charges cards and refunds charges, once for each idempotency key. */
public final class PaymentProvider {
  private final Function<String, Future<Boolean>> approval;
  private final Map<String, Booking> bookings = new ConcurrentHashMap<>(); // by their idempotency keys

  /** A charge, or with negative cents a refund. */
  private record Booking(String card, long cents) {}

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
    Router router = Router.router(vertx).errorHandler(402, web -> web.response().setStatusCode(402).end());
    router.route().handler(BodyHandler.create(false));
    router.post("/charges").respond(web -> charge(web, web.body().asPojo(Booking.class)));
    router.post("/refunds").respond(web -> refund(web, bookings.get(web.body().asPojo(Receipt.class).id())));
    return vertx.createHttpServer().requestHandler(router).listen(0, "127.0.0.1")
        .map(server -> URI.create("http://127.0.0.1:" + server.actualPort()));
  }

  /** Returns the cents that a card was charged, less its refunds. */
  public long taken(String card) {
    return bookings.values().stream().filter(booking -> booking.card().equals(card)).mapToLong(Booking::cents).sum();
  }

  private Future<Receipt> charge(RoutingContext web, Booking charge) {
    return approval.apply(charge.card())
        .compose(approved -> approved ? book(web, charge) : Future.failedFuture(new HttpException(402)));
  }

  private Future<Receipt> refund(RoutingContext web, Booking charge) {
    return book(web, new Booking(charge.card(), -charge.cents()));
  }

  private Future<Receipt> book(RoutingContext web, Booking booking) {
    String key = web.request().getHeader("Idempotency-Key");
    bookings.putIfAbsent(key, booking);
    return Future.succeededFuture(new Receipt(key));
  }
}
