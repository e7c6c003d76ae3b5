package io.borough.examples.shop;

import io.borough.Borough;
import io.borough.examples.OneNode;
import io.borough.examples.Polling;
import io.borough.examples.shop.Order.Purchase;
import io.borough.examples.shop.Order.Status;
import io.borough.options.TaskOptions;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import java.io.IOException;
import java.net.URI;
import java.util.List;

/** Places an order that is paid, one whose card is declined and one that is sold out, and prints how they end. */
public final class ShopExample {
  private ShopExample() {}

  /**
   * Runs the example.
   *
   * @param arguments none
   */
  public static void main(String[] arguments) throws IOException {
    PaymentProvider provider = new PaymentProvider(card -> Future.succeededFuture(card.equals("good")));
    List<Status> orders = OneNode.run((vertx, borough) -> provider.listen(vertx).compose(at -> run(borough, at)));
    System.out.println(orders);
  }

  /**
   * Runs the example.
   *
   * @param borough a node that serves
   * @param provider the address of a {@link PaymentProvider} that approves the card "good" and declines "bad"
   * @return the last status of each order
   */
  public static Future<List<Status>> run(Borough borough, URI provider) {
    return deploy(borough, provider)
        .compose(deployed -> borough.service(Stock.class, "stock/tea").add(10))
        .compose(added -> Future.all(buy(borough, 1, "good"), buy(borough, 2, "bad"), buy(borough, 11, "good")))
        .map(orders -> orders.list());
  }

  /** Gives a data node the shop's services and tasks. */
  public static Future<?> deploy(Borough borough, URI provider) {
    borough.tasks(Payments.class, task -> new HttpPayments(provider, task.id()),
        new TaskOptions().setMaxAttempts(Integer.MAX_VALUE)); // a cancellation must outlast any outage
    return borough.deployService("order/*", Order.class, OrderActor::new, new DeploymentOptions())
        .compose(deployed -> borough.deployService("stock/*", Stock.class, StockActor::new, new DeploymentOptions()));
  }

  private static Future<Status> buy(Borough borough, int count, String card) {
    Order order = borough.service(Order.class, "order/" + count);
    return order.start(new Purchase("tea", count, card, 450L * count))
        .compose(started -> Polling.until(order::status, run -> run.state().hasEnded())).map(Status::of);
  }
}
