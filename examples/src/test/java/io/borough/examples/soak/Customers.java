package io.borough.examples.soak;

import io.borough.Borough;
import io.borough.error.BoroughException;
import io.borough.error.UnavailableException;
import io.borough.error.UnknownOutcomeException;
import io.borough.examples.shop.Order;
import io.borough.examples.shop.Order.Purchase;
import io.borough.examples.soak.SoakNode.Cart;
import io.borough.options.RequestOptions;
import io.borough.testing.ListStream;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * The load of the soak test. Each customer has new partitions, fills a cart of 10 kB, and places an order, of which one
 * in ten is declined. One customer in ten also uploads a blob of 200 kB. No call is repeated.
 *
 * <p>Thread: any; the customers begin on one context.
 */
final class Customers {
  static final List<String> PRODUCTS = List.of("tea", "coffee", "cocoa");
  static final String GOOD_CARD = "good";
  static final long CENTS = 450;
  private static final int CART_BYTES = 10_000;
  private static final int BLOB_BYTES = 200_000;

  /** The calls of carts, and of the orders whose card is good. */
  final Outcomes carts = new Outcomes();
  final Outcomes payingOrders = new Outcomes();

  private final Vertx vertx;
  private final Context context;
  private final Borough client;
  private final RequestOptions options;
  private final Random random;
  private final AtomicLong begun = new AtomicLong();
  private final AtomicLong open = new AtomicLong();
  private final Map<String, Long> failures = new ConcurrentHashMap<>(); // by their codes
  private final Map<String, Throwable> unexpected = new ConcurrentHashMap<>(); // one of each code
  private volatile long timer = -1;

  /** Counts the calls that have taken effect, and those that may have. */
  record Outcomes(AtomicLong acknowledged, AtomicLong unknown) {
    Outcomes() {
      this(new AtomicLong(), new AtomicLong());
    }

    long least() {
      return acknowledged.get();
    }

    long most() {
      return acknowledged.get() + unknown.get();
    }
  }

  /** The options are those of the calls of services, to which a client's {@code requestTimeoutMs} does not apply. */
  Customers(Vertx vertx, Borough client, RequestOptions options, long seed) {
    this.vertx = vertx;
    this.context = vertx.getOrCreateContext();
    this.client = client;
    this.options = options;
    this.random = new Random(seed);
  }

  /** Lets so many customers arrive together each second, whether or not the earlier ones were served. */
  void arrive(int perSecond) {
    timer = vertx.setPeriodic(1_000, tick -> burst(perSecond));
  }

  void stopArriving() {
    vertx.cancelTimer(timer);
  }

  /** Lets so many customers arrive at once. Completes when all their calls have ended. */
  Future<Void> burst(int count) {
    return Future.future(done -> context.runOnContext(now ->
        Future.join(IntStream.range(0, count).mapToObj(i -> customer()).toList())
            .onComplete(ended -> done.complete())));
  }

  long begun() {
    return begun.get();
  }

  boolean areServed() {
    return open.get() == 0;
  }

  Map<String, Long> failures() {
    return new TreeMap<>(failures);
  }

  /** Returns failures that neither overload nor a kill explains. */
  List<Throwable> unexpected() {
    return List.copyOf(unexpected.values());
  }

  private Future<?> customer() {
    long number = begun.getAndIncrement();
    open.incrementAndGet();
    boolean pays = number % 10 != 3;
    Purchase purchase = new Purchase(PRODUCTS.get(random.nextInt(PRODUCTS.size())), 1, pays ? GOOD_CARD : "bad", CENTS);
    List<Future<?>> calls = new ArrayList<>();
    calls.add(count(client.service(Order.class, "order/" + number, options).start(purchase),
        pays ? payingOrders : new Outcomes()));
    String content = Base64.getEncoder().encodeToString(randomBytes(CART_BYTES * 3 / 4));
    calls.add(count(client.run(Cart.class, "cart/" + number, options, cart -> cart.fill(content)), carts));
    if (number % 10 == 0) { // the cart's timer usually deletes the blob, which otherwise expires
      ListStream<Buffer> picture = new ListStream<>(List.of(Buffer.buffer(randomBytes(BLOB_BYTES))), null);
      calls.add(count(client.partition("cart/" + number)
          .putBlob(SoakNode.PICTURE, picture, SoakNode.KEEP_FOR.plusSeconds(10)), new Outcomes()));
    }
    return Future.join(calls).andThen(ended -> open.decrementAndGet());
  }

  private byte[] randomBytes(int count) {
    byte[] bytes = new byte[count];
    random.nextBytes(bytes);
    return bytes;
  }

  private Future<?> count(Future<?> call, Outcomes outcomes) {
    return call.andThen(result -> {
      if (result.succeeded()) {
        outcomes.acknowledged().incrementAndGet();
        return;
      }
      Throwable cause = result.cause();
      String code = cause instanceof BoroughException failure ? failure.code().name() : cause.getClass().getName();
      if (Long.bitCount(failures.merge(code, 1L, Long::sum)) == 1) { // ever more rarely
        System.out.println("A call has failed with " + code + ": " + cause.getMessage());
      }
      if (cause instanceof UnknownOutcomeException) {
        outcomes.unknown().incrementAndGet();
      } else if (!(cause instanceof UnavailableException)) {
        unexpected.putIfAbsent(code, cause);
      }
    });
  }
}
