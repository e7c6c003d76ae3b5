package io.borough.examples.shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.examples.shop.Order.Purchase;
import io.borough.examples.shop.Payments.Receipt;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.options.ActorOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.InferredRow;
import io.borough.testing.NodeTest;
import io.borough.workflows.Flow;
import io.borough.workflows.Workflow;
import io.borough.workflows.WorkflowActor;
import io.borough.workflows.WorkflowDeclaration;
import io.borough.workflows.WorkflowState;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.net.URI;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The shop takes over the open orders of its first version, whose charges have no reference. */
@NodeTest
@BoroughTest(callSeconds = 60)
class OrderVersionsTest {
  private final Vertx ofProvider = Vertx.vertx();

  interface FirstOrder extends Workflow<Purchase, Receipt> {}

  private static final class FirstOrderActor extends WorkflowActor<Purchase, Receipt> implements FirstOrder {
    FirstOrderActor() {
      super(WorkflowDeclaration.named(Purchase.class, Receipt.class, FirstOrderActor::run));
    }

    @Override
    public Future<Void> start(Purchase order) {
      return InferredRow.IDS_BY_ARGUMENTS.start(this, turn(), order);
    }

    static Receipt run(Flow flow, Purchase order) {
      flow.call("reserve", Stock.class, "stock/" + order.product(), stock -> stock.reserve(order.count()))
          .undo(stock -> stock.add(order.count())).await();
      return flow.callTask("pay", Payments.class, bank -> bank.charge(order.card(), order.cents()))
          .undo((bank, receipt) -> bank.refund(receipt)).await();
    }
  }

  @AfterEach
  void stopProvider() {
    ofProvider.close().await();
  }

  @Test
  void anOpenPaymentOfTheFirstVersionIsRefundedWhenItsOrderIsCancelled(Borough borough, BoroughCluster cluster) {
    Promise<Void> asked = Promise.promise();
    Promise<Boolean> approval = Promise.promise();
    PaymentProvider provider = new PaymentProvider(card -> {
      asked.tryComplete();
      return approval.future();
    });
    URI bank = provider.listen(ofProvider).await();
    cluster.roll(node -> {
      node.tasks(Payments.class, task -> new HttpPayments(bank, task.id()), new TaskOptions());
      return Future.all(node.deployService("order/*", FirstOrder.class, FirstOrderActor::new, new ActorOptions()),
          node.deployService("stock/*", Stock.class, StockActor::new, new ActorOptions()));
    });
    Stock tea = borough.service(Stock.class, "stock/tea");
    tea.add(10).await();
    Order order = borough.service(Order.class, "order/1");
    order.start(new Purchase("tea", 4, "card", 1_800)).await();
    asked.future().await();

    cluster.roll(node -> ShopExample.deploy(node, bank));
    order.cancel().await();
    approval.complete(true);
    cluster.awaitDrained();

    assertThat(order.status().await().state()).isEqualTo(WorkflowState.CANCELLED);
    assertThat(provider.taken("card")).isZero();
    assertThat(tea.left().await()).isEqualTo(10);
  }
}
