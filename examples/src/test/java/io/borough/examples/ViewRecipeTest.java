package io.borough.examples;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.ScanOptions;
import io.borough.ServiceActor;
import io.borough.Value;
import io.borough.ValueDeclaration;
import io.borough.View;
import io.borough.ViewFunction;
import io.borough.ViewGroups;
import io.borough.ViewPage;
import io.borough.ViewRow;
import io.borough.ViewTotals;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.testing.NodeTest;
import io.borough.testing.SmokeTest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The Java code of the views in docs/guide/views.md. */
@NodeTest
@BoroughTest(nodes = 1, callSeconds = 60)
@SmokeTest
class ViewRecipeTest {
  // snippet: view-source
  static final ValueDeclaration<Order> ORDER = ValueDeclaration.of("order", Order.class, null);
  // end

  record Order(String status, String customer, long cents) {}

  /** An order that a customer places. */
  public interface Ordering {
    void place(String customer);
  }

  /** Keeps the order in the value that the view reads. */
  public static final class OrderActor extends ServiceActor implements Ordering {
    private final Value<Order> order = declareValue(ORDER);

    @Override
    public void place(String customer) {
      order.set(new Order("open", customer, 450));
    }
  }

  @Test
  void anOrderIsFoundAndCountedByItsStatus(Borough borough, BoroughCluster cluster) {
    await(borough.deployService("order/*", Ordering.class, OrderActor::new));
    // snippet: view-declare
    borough.view("by-status", 1, "order/*", ViewFunction.ofValue(ORDER,
        (partition, order) -> List.of(ViewRow.of(order.status(), order))));
    // end
    cluster.awaitDrained();
    // snippet: view-list
    View byStatus = borough.view("by-status");
    borough.service(Ordering.class, "order/17").place("ada");
    byStatus.awaitCurrent(Duration.ofSeconds(30)).await(); // only to see this very order
    ViewPage open = byStatus.list(new ScanOptions().setPrefix(ViewRow.keyOf("open")).setLimit(50)).await();
    // end

    assertThat(open.rows()).singleElement().satisfies(row -> {
      assertThat(row.partition()).isEqualTo("order/17");
      assertThat(row.valueAs(Order.class)).isEqualTo(new Order("open", "ada", 450));
    });

    // snippet: view-totals-declare
    record Key(String status, String customer) {}

    borough.view("revenue", 1, "order/*", ViewFunction.ofValue(ORDER, (partition, order) ->
        List.of(ViewRow.of(new Key(order.status(), order.customer()), order)))
        .withTotals(Key.class, Order.class, Map.of("cents", Order::cents)));
    // end
    // snippet: view-totals-read
    View revenue = borough.view("revenue");
    long cents = revenue.totals(List.of("open")).await().sum("cents");
    ViewGroups customers = revenue.groups(List.of("open"), new ScanOptions().setLimit(50), null).await();
    // end
    assertThat(cents).isEqualTo(450);
    assertThat(customers.groups()).map(ViewTotals::parts).containsExactly(List.of("open", "ada"));
    // snippet: view-dated
    var total = revenue.dated(view -> view.totals(List.of("open"))).await();
    String shown = total.value().count() + (total.isStale() ? " as of " + total.lag() + " ago" : "");
    // end
    assertThat(shown).startsWith(String.valueOf(await(revenue.totals(List.of("open"))).count()));
  }
}
