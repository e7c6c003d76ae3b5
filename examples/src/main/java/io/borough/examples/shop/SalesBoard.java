package io.borough.examples.shop;

import io.borough.Borough;
import io.borough.ScanOptions;
import io.borough.View;
import io.borough.ViewFunction;
import io.borough.ViewRow;
import io.borough.ViewTotals;
import io.borough.examples.shop.Order.Status;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Tells what the shop has sold, from the totals of a view. The time that this takes does not grow with the orders. */
public final class SalesBoard {
  private static final Buffer PAID = ViewRow.keyOf(new WithStatus(Status.PAID));

  private final View view;

  private record Key(Status status, String product) {}

  record Amounts(long pieces, long cents) {}

  private record WithStatus(Status status) {}

  /** The paid orders of a product. The revenue is text, because JavaScript would round a large number. */
  public record Line(String product, long orders, long pieces, String revenue) {
    static Line of(String product, ViewTotals totals) {
      return new Line(product, totals.count(), totals.sum("pieces"),
          new BigDecimal(totals.sums().get("cents"), 2).toPlainString());
    }
  }

  /** Declares the view. When an order's status changes, its row moves to another group and takes its amounts along. */
  public SalesBoard(Borough borough) {
    view = borough.view("sales", 1, "order/*", ViewFunction.ofValue(Order.SUMMARY, (name, order) -> List.of(
            ViewRow.of(new Key(order.status(), order.product()), new Amounts(order.count(), order.cents()))))
        .withTotals(Key.class, Amounts.class, Map.of("pieces", Amounts::pieces, "cents", Amounts::cents)));
  }

  /** Returns a line for each product that was sold, up to a page of them, and then one for all products. */
  public Future<List<Line>> lines() {
    return view.awaitCurrent(Duration.ofSeconds(10))
        .compose(current -> view.groups(PAID, new ScanOptions(), null))
        .compose(products -> view.totals(PAID).map(all -> Stream.concat(
            products.groups().stream().map(each -> Line.of(each.keyAs(Key.class).product(), each)),
            Stream.of(Line.of("all products", all))).toList()));
  }
}
