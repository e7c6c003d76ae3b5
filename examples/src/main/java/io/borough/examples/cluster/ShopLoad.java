package io.borough.examples.cluster;

import io.borough.Borough;
import io.borough.examples.shop.Order;
import io.borough.examples.shop.Order.Purchase;
import io.borough.examples.shop.OrderActor;
import io.borough.examples.shop.OrderSearch;
import io.borough.examples.shop.Payments;
import io.borough.examples.shop.Stock;
import io.borough.examples.shop.StockActor;
import io.borough.options.RequestOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;

/**
 * The shop's customers: five orders a second, of which most are paid, and some declined, sold out or cancelled. The
 * orders' names repeat, and each order is dropped before its name is used again, so the data does not grow. Every call
 * has a deadline, which bounds the open orders.
 *
 * <p>Thread: the driver's event loop.
 */
final class ShopLoad {
  /** The flags of {@code borough node} that deploy the shop. */
  static final List<String> NODE_FLAGS = List.of(
      "--tasks", Payments.class.getName() + "=" + CardPayment.class.getName(),
      "--actor", "order/*=" + OrderActor.class.getName(),
      "--actor", "stock/*=" + StockActor.class.getName(),
      "--actor", "warehouse=" + WarehouseActor.class.getName());

  private static final long EVERY_MS = 200;
  private static final long OPENING_MS = 30_000; // the first calls load the actors' classes on every node
  private static final int ORDERS = 500; // a name comes again after 100 s, when its order has long been decided
  private static final int FIRST_PIECES = 200;
  private static final long CENTS = 450;
  private static final long IMPATIENT_MS = 10_000; // a customer cancels before a slow card is charged
  private static final Buffer SUMMARY = Buffer.buffer(":summary");

  private final Driver driver;
  private final Borough borough;
  private final Nodes nodes;
  private final OrderSearch search;
  private long begun;
  private long placed;
  private long failed;

  ShopLoad(Driver driver, Nodes nodes) {
    this.driver = driver;
    this.borough = driver.borough();
    this.nodes = nodes;
    this.search = new OrderSearch(borough); // this client keeps the view, whichever node is killed
  }

  /** Fills the stocks and opens the warehouse; orders are then placed until the driver is closed. */
  Future<Void> begin() {
    RequestOptions patient = new RequestOptions().setTimeoutMs(OPENING_MS);
    List<Future<Void>> stocks = WarehouseActor.PRODUCTS.stream()
        .map(product -> borough.service(Stock.class, "stock/" + product, patient).add(FIRST_PIECES)).toList();
    return driver.here(Future.all(stocks)
            .compose(stocked -> borough.service(Warehouse.class, "warehouse", patient).open()))
        .onSuccess(opened -> driver.vertx().setPeriodic(EVERY_MS, timer -> order(begun++)));
  }

  /** Returns the counts in words. */
  String counts() {
    return placed + " orders are placed, " + failed + " calls have failed";
  }

  private void order(long number) {
    long id = number % ORDERS + 1;
    String partition = "order/" + id;
    Order order = borough.service(Order.class, partition);
    driver.here(borough.partition(partition).drop().compose(dropped -> order.start(purchase(number))))
        .onSuccess(done -> placed++)
        .compose(done -> number % 20 == 13
            ? driver.vertx().timer(IMPATIENT_MS).compose(waited -> driver.here(order.cancel())) : look(number, id))
        .onFailure(cause -> failed++);
  }

  /** Searches the view now and then; otherwise reads the order over HTTP, at the running nodes in turn. */
  private Future<Void> look(long number, long id) {
    List<NodeProcess> serving = nodes.all().stream().filter(NodeProcess::serves).toList();
    if (number % 10 == 0 || serving.isEmpty()) {
      return driver.here(search.find(OrderSearch.OPEN, null)).mapEmpty();
    }
    return driver.gateway(serving.get((int) (number % serving.size()))).get("order%2F" + id, SUMMARY).mapEmpty();
  }

  private static Purchase purchase(long number) {
    String product = WarehouseActor.PRODUCTS.get((int) (number % WarehouseActor.PRODUCTS.size()));
    int count = (int) (number % 4 + 1);
    return switch ((int) (number % 20)) {
      case 1, 11 -> new Purchase(product, count, CardPayment.BAD, CENTS * count);
      case 2 -> new Purchase("saffron", count, CardPayment.GOOD, CENTS * count); // never in stock
      case 3, 13 -> new Purchase(product, count, CardPayment.SLOW, CENTS * count);
      default -> new Purchase(product, count, CardPayment.GOOD, CENTS * count);
    };
  }
}
