package io.borough.examples.shop;

import io.borough.ServiceActor;
import io.borough.TaskResult;
import io.borough.Value;
import io.borough.error.HandlerException;
import io.borough.examples.shop.Order.Purchase;
import io.borough.examples.shop.Order.Status;
import io.borough.examples.shop.Order.Summary;
import io.borough.examples.shop.Payments.Receipt;
import io.borough.workflows.Workflow;
import io.borough.workflows.WorkflowActor;
import io.vertx.core.Future;
import java.util.Map;

/** The shop's actors in docs/operating/repair.md: one with a bug, and two with compensating turns. */
public final class Releases {
  private Releases() {}

  /** A stock that can be corrected. */
  public interface MendedStock extends Stock {
    /** Takes away pieces that never existed, also if orders have them. */
    Future<Long> writeOff(int count);
  }

  /** An order that can be taken back. It leaves out the checkout, since the story places no order after the repair. */
  public interface MendedOrder extends Workflow<Purchase, Receipt> {
    /** Takes back a paid order, and returns the cents that it refunds. */
    Future<Long> revoke();
  }

  private abstract static class Pieces extends ServiceActor implements Stock {
    final Value<Long> left = declareValue("left", Long.class, 0L);

    @Override
    public Future<Void> add(int count) {
      left.update(former -> former + count);
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> reserve(int count) {
      if (left.get() < count) {
        throw new HandlerException(409, "SOLD_OUT", left.get() + " pieces are left");
      }
      left.update(former -> former - count);
      return Future.succeededFuture();
    }

    @Override
    public Future<Long> left() {
      return Future.succeededFuture(left.get());
    }
  }

  /** Takes a delivery's pieces for cartons, and fails for a product that has no carton. */
  public static final class FaultyStockActor extends Pieces {
    private static final Map<String, Integer> CARTONS = Map.of("stock/tea", 12, "stock/coffee", 6, "stock/cocoa", 6);

    @Override
    public Future<Void> add(int count) {
      return super.add(count * CARTONS.get(turn().partition()));
    }
  }

  /** Counts pieces. */
  public static final class MendedStockActor extends Pieces implements MendedStock {
    @Override
    public Future<Long> writeOff(int count) {
      left.update(former -> former - count);
      return left();
    }
  }

  /** Has the workflow of {@link OrderActor}. */
  public static final class MendedOrderActor extends WorkflowActor<Purchase, Receipt> implements MendedOrder {
    private final Value<Summary> summary = declareValue(Order.SUMMARY);
    private final Value<Boolean> refunded = declareValue("refunded", Boolean.class, false);

    public MendedOrderActor() {
      super(OrderActor.ORDER);
      declareValue("buyer", String.class, "");
    }

    // snippet: repair-turn
    @Override
    public Future<Long> revoke() {
      return status().map(run -> {
        Summary order = summary.get();
        if (order.status() != Status.PAID) {
          return 0L; // also when the repair is repeated
        }
        summary.set(new Summary(order.product(), order.count(), order.cents(), Status.SOLD_OUT));
        turn().callTask("refund", Payments.class, bank -> bank.refund(run.result()));
        turn().send(Stock.class, "stock/" + order.product(), stock -> stock.add(order.count()));
        return order.cents();
      });
    }

    @Override
    protected Future<Void> taskEnded(TaskResult refund) {
      refunded.set(refund.succeeded());
      return Future.succeededFuture();
    }
    // end
  }
}
