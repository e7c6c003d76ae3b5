package io.borough.examples.shop;

import io.borough.Value;
import io.borough.error.HandlerException;
import io.borough.examples.shop.Payments.Receipt;
import io.borough.workflows.Flow;
import io.borough.workflows.WorkflowActor;
import io.borough.workflows.WorkflowDeclaration;
import io.borough.workflows.WorkflowStatus;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;

/** An order in its partition. */
// snippet: shop-order
public final class OrderActor extends WorkflowActor<Order.Purchase, Receipt> implements Order {
  static final WorkflowDeclaration<Purchase, Receipt> ORDER =
      WorkflowDeclaration.named(Purchase.class, Receipt.class, OrderActor::run)
          .deadline(Duration.ofMinutes(15)).versions(1, 2);

  public OrderActor() {
    super(ORDER);
  }

  static Receipt run(Flow flow, Purchase order) {
    flow.call("reserve", Stock.class, "stock/" + order.product(), stock -> stock.reserve(order.count()))
        .undo(stock -> stock.add(order.count())).await();
    if (flow.version() == 1) { // an order that an earlier release has started
      return payWithoutReference(flow, order);
    }
    String reference = flow.id();
    return flow.callTask("pay", Payments.class, bank -> bank.charge(order.card(), order.cents(), reference))
        .giveUpAfter(Duration.ofMinutes(10)).undo(bank -> bank.cancel(reference)).await();
  }
  // end

  private final Value<String> buyer = declareValue("buyer", String.class, "");
  private final Value<Summary> summary = declareValue(SUMMARY);

  /** Creates an actor that keeps an ended order for another time than a week. */
  public OrderActor(Duration keepFor) {
    super(ORDER.keepFor(keepFor));
  }

  /** Only its receipt finds such a charge, so the step cannot give up. */
  private static Receipt payWithoutReference(Flow flow, Purchase order) {
    return flow.callTask("pay", Payments.class, bank -> bank.charge(order.card(), order.cents()))
        .undo((bank, receipt) -> bank.refund(receipt)).await();
  }

  @Override
  public Future<Void> buy(Choice choice) {
    if (!turn().partition().matches("order/\\P{Cc}{1,40}")) {
      throw new HandlerException(400, "BAD_REFERENCE", "a reference is one line of 1 to 40 characters");
    } else if (input() != null) {
      throw new HandlerException(409, "PLACED", "the order was placed before");
    }
    long cents = choice.count() * CENTS.get(choice.product());
    return start(new Purchase(choice.product(), choice.count(), choice.card(), cents));
  }

  @Override
  protected void advanced(WorkflowStatus<Receipt> run) {
    if (run.number() == 1) { // the start
      buyer.set(caller());
    }
    if (Status.of(run) != summary.get().status()) { // each write is a line in the page's list of changes
      summary.set(new Summary(input().product(), input().count(), input().cents(), Status.of(run)));
    }
  }

  @Override
  public Future<Void> cancel() {
    if (input() == null || !List.of(buyer.get(), "support").contains(caller())) {
      throw new HandlerException(404, "NO_ORDER", "you have no such order");
    }
    return super.cancel();
  }

  private String caller() {
    return state().principal() == null ? "" : state().principal().name();
  }
}
