package io.borough.examples.shop;

import io.borough.Borough;
import io.borough.ScanOptions;
import io.borough.View;
import io.borough.ViewFunction;
import io.borough.ViewRow;
import io.borough.error.HandlerException;
import io.borough.examples.shop.Order.Status;
import io.borough.examples.shop.Order.Summary;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Finds orders by their status, in a view that Borough keeps up to date. */
public final class OrderSearch {
  /** Stands for the two statuses of an order that is not decided yet. */
  public static final String OPEN = "OPEN";
  private static final int PAGE_ROWS = 10;

  private final View view;

  /** A row of the view. */
  public record Hit(String partition, Summary order) {}

  /** A page of orders, sorted by their partitions; {@code next} is the cursor of the next page, or null. */
  public record Hits(List<Hit> hits, String next) {}

  /** Declares the view. Every node of the shop does so, and one of them keeps it. */
  public OrderSearch(Borough borough) {
    view = borough.view("orders-by-status", 1, "order/*", ViewFunction.ofValue(Order.SUMMARY,
        (name, order) -> List.of(ViewRow.of(groupOf(order.status()) + "/" + name, new Hit(name, order)))));
  }

  /** Returns a page of the orders that are {@link #OPEN} or have a later status. The first page's cursor is null. */
  public Future<Hits> find(String group, String cursor) {
    if (Stream.of(Status.values()).map(OrderSearch::groupOf).noneMatch(each -> each.equals(group))) {
      throw new HandlerException(400, "BAD_STATUS", "a status is OPEN, or that of a decided order");
    }
    ScanOptions range = new ScanOptions().setPrefix(ViewRow.keyOf(group + "/")).setLimit(PAGE_ROWS);
    return view.awaitCurrent(Duration.ofSeconds(10)) // the user has just seen a change, and expects it here
        .compose(current -> view.list(range, cursor))
        .map(page -> new Hits(page.rows().stream().map(row -> row.valueAs(Hit.class)).toList(),
            page.more() ? page.cursor() : null));
  }

  /** Returns the name by which {@link #find} finds the orders of a status. */
  private static String groupOf(Status status) {
    return status == Status.RESERVING || status == Status.PAYING ? OPEN : status.name();
  }
}
