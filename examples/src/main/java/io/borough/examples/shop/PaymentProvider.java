package io.borough.examples.shop;

import io.borough.examples.shop.Payments.Receipt;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.BodyHandler;
import io.vertx.ext.web.handler.HttpException;
import java.net.URI;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * The other company: an HTTP server that charges cards and refunds charges, once for each idempotency key. It remembers
 * a cancelled reference, because an attempt to charge may arrive after its cancellation.
 *
 * <p>Thread: any; the server's event loop makes all bookings.
 */
public final class PaymentProvider {
  private final Function<String, Future<Boolean>> approval;
  private final Map<String, Booking> bookings = new ConcurrentHashMap<>(); // by their idempotency keys
  private final Set<String> closed = new HashSet<>(); // the references that were cancelled or declined
  private volatile boolean down;

  /** A charge, or with negative cents a refund. The reference may be null. */
  private record Booking(String card, long cents, String reference) {}

  private record Cancellation(String reference) {}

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
    Router router = Router.router(vertx).errorHandler(402, web -> web.response().setStatusCode(402).end())
        .errorHandler(503, web -> web.response().setStatusCode(503).end());
    router.route().handler(BodyHandler.create(false)).handler(this::admit);
    router.post("/charges").respond(web -> charge(web, web.body().asPojo(Booking.class)));
    router.post("/refunds").respond(web -> refund(web, bookings.get(web.body().asPojo(Receipt.class).id())));
    router.post("/cancellations").respond(web -> cancel(web, web.body().asPojo(Cancellation.class).reference()));
    return vertx.createHttpServer().requestHandler(router).listen(0, "127.0.0.1")
        .map(server -> URI.create("http://127.0.0.1:" + server.actualPort()));
  }

  /** Returns the cents that a card was charged, less its refunds. */
  public long taken(String card) {
    return bookings.values().stream().filter(booking -> booking.card().equals(card)).mapToLong(Booking::cents).sum();
  }

  /** Begins or ends an outage. New requests then fail, and those under way take effect but lose their receipts. */
  void setDown(boolean isDown) {
    down = isDown;
  }

  private void admit(RoutingContext web) {
    if (down) {
      web.fail(503);
    } else {
      web.next();
    }
  }

  private Future<Receipt> charge(RoutingContext web, Booking charge) {
    return Future.fromCompletionStage(approval.apply(charge.card()).toCompletionStage(), Vertx.currentContext())
        .compose(approved -> bookings.containsKey(keyOf(web)) || approved && !closed.contains(charge.reference())
            ? book(web, charge) : decline(charge));
  }

  /** Nobody cancels a declined charge, so a slower attempt of it must not succeed. */
  private Future<Receipt> decline(Booking charge) {
    if (charge.reference() != null) {
      closed.add(charge.reference());
    }
    return Future.failedFuture(new HttpException(402));
  }

  private Future<Receipt> refund(RoutingContext web, Booking charge) {
    return book(web, new Booking(charge.card(), -charge.cents(), charge.reference()));
  }

  private Future<Receipt> cancel(RoutingContext web, String reference) {
    if (reference == null) {
      return Future.failedFuture(new HttpException(400));
    }
    closed.add(reference);
    bookings.values().removeIf(booking -> reference.equals(booking.reference()));
    return receipt(web);
  }

  private Future<Receipt> book(RoutingContext web, Booking booking) {
    bookings.putIfAbsent(keyOf(web), booking);
    return receipt(web);
  }

  private Future<Receipt> receipt(RoutingContext web) {
    return down ? Future.failedFuture(new HttpException(503)) : Future.succeededFuture(new Receipt(keyOf(web)));
  }

  private static String keyOf(RoutingContext web) {
    return web.request().getHeader("Idempotency-Key");
  }
}
