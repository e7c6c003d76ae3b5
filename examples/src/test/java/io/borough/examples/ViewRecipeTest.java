package io.borough.examples;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ScanOptions;
import io.borough.Turn;
import io.borough.Value;
import io.borough.ValueDeclaration;
import io.borough.View;
import io.borough.ViewFunction;
import io.borough.ViewPage;
import io.borough.ViewRow;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.testing.NodeTest;
import io.borough.testing.SmokeTest;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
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

  /** Places an order for the customer that it is sent. */
  public static final class OrderActor extends PartitionActor {
    private final Value<Order> order = declareValue(ORDER);

    @Override
    public Future<Payload> turn(Turn turn) {
      order.set(new Order("open", turn.payload().body(), 450));
      return Future.succeededFuture(Payload.of("placed"));
    }
  }

  @Test
  void anOrderIsFoundByItsStatus(Borough borough, BoroughCluster cluster) {
    await(borough.deployActor("order/*", OrderActor::new, new DeploymentOptions()));
    // snippet: view-declare
    borough.view("by-status", 1, "order/*", ViewFunction.ofValue(ORDER,
        (partition, order) -> List.of(ViewRow.of(order.status(), order))));
    // end
    cluster.awaitDrained();
    // snippet: view-list
    View byStatus = borough.view("by-status");
    Future<ViewPage> open = borough.request("order/17", Payload.of("ada"))
        .compose(placed -> byStatus.awaitCurrent(Duration.ofSeconds(30))) // only to see this very order
        .compose(current -> byStatus.list(new ScanOptions().setPrefix(ViewRow.keyOf("open")).setLimit(50)));
    // end

    assertThat(await(open).rows()).singleElement().satisfies(row -> {
      assertThat(row.partition()).isEqualTo("order/17");
      assertThat(row.valueAs(Order.class)).isEqualTo(new Order("open", "ada", 450));
    });
  }
}
