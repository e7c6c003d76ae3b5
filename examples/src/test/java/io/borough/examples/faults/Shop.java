package io.borough.examples.faults;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.error.HandlerException;
import io.borough.examples.shop.Order;
import io.borough.examples.shop.Order.Purchase;
import io.borough.examples.shop.Order.Status;
import io.borough.examples.shop.PaymentProvider;
import io.borough.examples.shop.Stock;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** Uses the example {@code shop}, and compares orders, cards and stock. Thread: the test's; {@link #buy} any. */
final class Shop {
  private static final int PIECES = 1_000_000;
  private static final long CENTS = 450;

  private final Borough client;
  private final PaymentProvider provider;
  private final String product;
  private final Map<String, Purchase> orders = new ConcurrentHashMap<>(); // by their partitions

  Shop(Borough client, PaymentProvider provider, String product) {
    this.client = client;
    this.provider = provider;
    this.product = product;
    await(stock().add(PIECES));
  }

  /** Returns a provider that declines bad cards, and approves slow ones when most of their orders are cancelled. */
  static PaymentProvider provider(Vertx vertx) {
    return new PaymentProvider(card ->
        vertx.timer(card.startsWith("slow") ? 1_000 : 1).map(thought -> !card.startsWith("bad")));
  }

  Future<?> buy(Random random) {
    String order = "order/" + product + random.nextLong();
    String kind = List.of("good", "bad", "slow", "greedy").get(random.nextInt(4));
    Purchase purchase = new Purchase(product, kind.equals("greedy") ? PIECES + 1 : 1, kind + order, CENTS);
    orders.put(order, purchase);
    Future<Void> started = order(order).start(purchase);
    if (!kind.equals("slow")) {
      return started;
    }
    long patienceMs = random.nextInt(1_200);
    return started.compose(done -> Future.fromCompletionStage(
            new CompletableFuture<Void>().completeOnTimeout(null, patienceMs, TimeUnit.MILLISECONDS)))
        .compose(waited -> order(order).cancel())
        .recover(cause -> cause instanceof HandlerException refusal && refusal.reason().equals("RUN_ENDED")
            ? Future.succeededFuture() : Future.failedFuture(cause));
  }

  /** Waits until all orders have ended, and returns all partitions. */
  List<String> awaitDecisions() {
    orders.keySet().forEach(order -> Awaitility.await().atMost(SagasUnderFaultsTest.LIMIT)
        .untilAsserted(() -> assertThat(await(order(order).status())).matches(run -> run.state().hasEnded())));
    return Stream.concat(Stream.of("stock/" + product), orders.keySet().stream()).toList();
  }

  /** Checks that exactly the paid orders have cost money and pieces, when no message is on its way any more. */
  void audit() {
    Map<Status, Integer> counts = new EnumMap<>(Status.class);
    orders.forEach((order, purchase) -> {
      SagasUnderFaultsTest.awaitNoTasks(order);
      Status status = Status.of(await(order(order).status()));
      counts.merge(status, 1, Integer::sum);
      assertThat(provider.taken(purchase.card())).as("%s is %s", order, status)
          .isEqualTo(status == Status.PAID ? CENTS : 0);
      assertThat(status).as(purchase.card()).isIn(switch (purchase.card().replace(order, "")) {
        case "good" -> List.of(Status.PAID);
        case "bad" -> List.of(Status.DECLINED);
        case "greedy" -> List.of(Status.SOLD_OUT);
        default -> List.of(Status.LAPSED, Status.PAID);
      });
    });
    System.out.println("orders: " + counts);
    assertThat(await(stock().left())).isEqualTo(PIECES - counts.getOrDefault(Status.PAID, 0));
  }

  private Order order(String partition) {
    return client.service(Order.class, partition, SagasUnderFaultsTest.patient());
  }

  private Stock stock() {
    return client.service(Stock.class, "stock/" + product, SagasUnderFaultsTest.patient());
  }
}
