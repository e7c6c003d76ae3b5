package io.borough.examples.cluster;

import io.borough.ServiceActor;
import io.borough.TaskResult;
import io.borough.Value;
import io.borough.examples.shop.Payments;
import io.borough.examples.shop.Stock;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;

/** The warehouse in its partition. */
public final class WarehouseActor extends ServiceActor implements Warehouse {
  /** The products that the warehouse supplies. */
  static final List<String> PRODUCTS = List.of("tea", "coffee", "cocoa");

  private static final Duration EVERY = Duration.ofSeconds(10); // less than a slow payment takes
  private static final Duration TRANSIT = Duration.ofSeconds(30);
  private static final int PIECES = 35; // about what the load buys between two deliveries

  private final Value<Long> deliveries = declareValue("deliveries", Long.class, 0L);

  @Override
  public Future<Void> open() {
    turn().setPeriodic("restock", EVERY, Warehouse.class, Warehouse::restock);
    turn().send(Stock.class, "stock/tea", stock -> stock.add(0));
    return restock();
  }

  @Override
  public Future<Void> restock() {
    PRODUCTS.forEach(product -> deliver(product, PIECES));
    turn().callTask("carrier-" + deliveries.get(), Payments.class, bank -> bank.charge(CardPayment.SLOW, 2_500));
    return Future.succeededFuture();
  }

  @Override
  protected Future<Void> taskEnded(TaskResult result) {
    return Future.succeededFuture(); // the carrier is paid
  }

  @Override
  public Future<Void> deliver(String product, int count) {
    turn().sendAfter(TRANSIT, Stock.class, "stock/" + product, stock -> stock.add(count));
    deliveries.update(former -> former + 1);
    return Future.succeededFuture();
  }

  @Override
  public Future<Long> deliveries() {
    return Future.succeededFuture(deliveries.get());
  }
}
