package io.borough.examples.tickets;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Partition;
import io.borough.examples.tickets.FirstShop.Order;
import io.borough.examples.tickets.FirstShop.Status;
import io.borough.examples.tickets.FirstShop.Ticket;
import io.borough.examples.tickets.SecondShop.Wallet;
import io.borough.options.RequestOptions;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * Buys tickets with the first shop's interface, and knows how each order must end. A purchase does not wait for the
 * previous one, so that partitions which wait for newer code do not end the load. Thread: the test's.
 */
final class Buyers {
  static final long PATIENCE_MS = 300_000; // every call outlasts a roll, so that its outcome is known

  private static final long DEPOSIT = 100_000_000;
  private static final long PAUSE_MS = 150;
  private static final String POOR = "poor";
  private static final String IDLE = "idle"; // only an audit calls this wallet
  private static final List<String> BUYING = List.of("ada", "bob", "cy", "dee", "eve", "fay", "gus", POOR);
  private static final List<String> ALL = Stream.concat(BUYING.stream(), Stream.of(IDLE)).toList();

  private final Vertx vertx;
  private final Borough client;
  private final Random random;
  private final Map<Long, Ticket> expected = new ConcurrentHashMap<>(); // by their seats
  private final List<Long> held = new CopyOnWriteArrayList<>();
  private final List<Future<?>> calls = new CopyOnWriteArrayList<>();
  private final AtomicLong longestMs = new AtomicLong();
  private final Context context; // of the purchases
  private long timer = -1;

  Buyers(Vertx vertx, Borough client, long seed) {
    this.vertx = vertx;
    this.client = client;
    random = new Random(seed);
    context = vertx.getOrCreateContext();
    ALL.forEach(buyer -> wallet(buyer).deposit(depositOf(buyer)));
  }

  void begin() {
    context.runOnContext(now -> timer = vertx.setPeriodic(PAUSE_MS, tick -> {
      long beganNanos = System.nanoTime();
      calls.add(Future.all(buy(), admit()).onComplete(
          ended -> longestMs.accumulateAndGet((System.nanoTime() - beganNanos) / 1_000_000, Math::max)));
    }));
  }

  /** Waits until so many more seats were held. */
  void awaitOrders(int more) {
    int target = held.size() + more;
    Awaitility.await().atMost(Duration.ofMinutes(2)).until(() -> held.size() >= target);
  }

  /** Ends the load, and waits for all that it has caused. Fails if a call has failed, or a dead letter is left. */
  void finish() {
    await(Future.<Boolean>future(ended -> context.runOnContext(now -> ended.complete(vertx.cancelTimer(timer)))));
    await(Future.all(calls));
    System.out.println(expected.size() + " orders; the longest has taken " + longestMs.getAndSet(0) + " ms");
    // A count is no snapshot, and can miss a step that passes between shards. A finished order begins no further step.
    expected.forEach((seat, ticket) -> Awaitility.await().pollDelay(Duration.ZERO).atMost(Duration.ofMinutes(2))
        .untilAsserted(() -> assertThat(order(seat).ticket()).isEqualTo(ticket)));
    Awaitility.await().atMost(Duration.ofMinutes(2))
        .untilAsserted(() -> assertThat(await(client.admin().pending("*")).rows()).isEmpty());
  }

  long orderCount() {
    return expected.size();
  }

  long walletCount() {
    return ALL.size();
  }

  /** Compares the orders with the wallets and the bank. A wallet has points from tickets and one migration. */
  void assertBooksAgree(List<Long> payouts) {
    List<Ticket> sold = expected.values().stream()
        .filter(ticket -> ticket.status() == Status.PAID || ticket.status() == Status.USED).toList();
    assertThat(payouts).containsExactlyInAnyOrderElementsOf(sold.stream().map(Ticket::cents).toList());
    assertThat(sold).as("tickets with points").anyMatch(ticket -> storedPoints(ticket) > 0);
    for (String buyer : ALL) {
      List<Ticket> own = sold.stream().filter(ticket -> ticket.buyer().equals(buyer)).toList();
      assertThat(wallet(buyer).balance()).as("the balance of %s", buyer)
          .isEqualTo(depositOf(buyer) - own.stream().mapToLong(Ticket::cents).sum());
      assertThat(wallet(buyer).points()).as("the points of %s", buyer)
          .isEqualTo(SecondShop.WELCOME_POINTS + own.stream().mapToLong(this::storedPoints).sum());
    }
  }

  /** Returns the rows that the first shop's view must have. */
  List<String> statuses() {
    return expected.values().stream().map(ticket -> ticket.status().name()).toList();
  }

  private Future<?> buy() {
    long seat = expected.size();
    String buyer = BUYING.get(random.nextInt(BUYING.size()));
    long cents = 100 + random.nextInt(10_000);
    boolean pays = random.nextInt(5) > 0;
    Duration delay = Duration.ofSeconds(random.nextInt(3));
    expected.put(seat,
        new Ticket(buyer, seat, cents, !pays ? Status.LAPSED : buyer.equals(POOR) ? Status.CANCELLED : Status.PAID));
    Duration time = pays ? Duration.ofDays(1) : delay;
    String name = "order/" + seat;
    return client.run(Order.class, name, patient(), order -> order.hold(buyer, seat, cents, time)).compose(holding -> {
      held.add(seat);
      return pays ? client.run(Order.class, name, patient(), order -> order.pay(delay)) : Future.succeededFuture();
    });
  }

  /** Rewrites an earlier ticket, which another release may have written. */
  private Future<?> admit() {
    if (held.isEmpty()) {
      return Future.succeededFuture();
    }
    long seat = held.get(random.nextInt(held.size()));
    Future<Boolean> admitted = client.call(Order.class, "order/" + seat, patient(), Order::admit);
    return admitted.map(valid -> !valid ? null : expected.compute(seat, (same, was) -> {
      assertThat(was.status()).as("the admitted seat %d", seat).isEqualTo(Status.PAID);
      return new Ticket(was.buyer(), seat, was.cents(), Status.USED);
    }));
  }

  /** Returns the points that the second shop keeps in a ticket, and the reverted one beside it. */
  private long storedPoints(Ticket ticket) {
    Partition order = client.partition("order/" + ticket.seat());
    Buffer aside = await(order.get(Buffer.buffer(":points")));
    return aside != null ? Long.parseLong(aside.toString())
        : await(order.get(Buffer.buffer(":ticket"))).toJsonObject().getLong("points", 0L);
  }

  private static long depositOf(String buyer) {
    return buyer.equals(POOR) ? 1 : DEPOSIT;
  }

  private static RequestOptions patient() {
    return new RequestOptions().setTimeoutMs(PATIENCE_MS);
  }

  private Order order(long seat) {
    return client.service(Order.class, "order/" + seat, patient());
  }

  private Wallet wallet(String buyer) {
    return client.service(Wallet.class, "wallet/" + buyer, patient());
  }
}
