package io.borough.examples.shop;

import io.borough.ServiceActor;
import io.borough.Value;
import io.borough.error.HandlerException;
import io.vertx.core.Future;
import java.util.List;

/** An order in its partition. Each turn takes one step, and asks for the next. */
public final class OrderActor extends ServiceActor implements Order {
  private final Value<Purchase> purchase = declareValue("purchase", Purchase.class, null);
  private final Value<Status> status = declareValue("status", Status.class, null);
  private final Value<String> buyer = declareValue("buyer", String.class, "");
  private final Value<Summary> summary = declareValue(SUMMARY);

  // snippet: shop-place
  @Override
  public Future<Void> place(Purchase wanted) {
    if (status.get() != null) {
      throw new HandlerException(409, "PLACED", "the order was placed before");
    }
    purchase.set(wanted);
    buyer.set(caller());
    turn().send(Stock.class, "stock/" + wanted.product(), stock -> stock.reserve(wanted.count()))
        .onRefusal(Order.class, order -> order.become(Status.SOLD_OUT));
    turn().setTimer("lapse", wanted.patience(), Order.class, Order::lapse);
    return become(Status.RESERVING);
  }
  // end

  // snippet: shop-pay
  @Override
  public Future<Void> reserved() {
    if (status.get() == Status.LAPSED) {
      return release(Status.LAPSED);
    }
    turn().callTask("payment", Payments.class, bank -> bank.charge(purchase.get().card(), purchase.get().cents()))
        .onSuccess(Order.class, Order::paid).onFailure(Order.class, Order::declined);
    return become(Status.PAYING);
  }

  @Override
  public Future<Void> paid(Payments.Receipt receipt) {
    if (status.get() != Status.LAPSED) {
      return become(Status.PAID);
    }
    turn().callTask("payment", Payments.class, bank -> bank.refund(receipt))
        .onSuccess(Order.class, order -> order.become(Status.REFUNDED));
    return Future.succeededFuture();
  }

  @Override
  public Future<Void> declined() {
    return status.get() == Status.LAPSED ? Future.succeededFuture() : release(Status.DECLINED);
  }
  // end

  // snippet: shop-lapse
  @Override
  public Future<Void> lapse() {
    return switch (status.get()) {
      case RESERVING -> become(Status.LAPSED); // the stock's answer is still to come
      case PAYING -> release(Status.LAPSED); // the task continues, because it may have charged the card
      default -> Future.succeededFuture();
    };
  }

  private Future<Void> release(Status why) {
    turn().send(Stock.class, "stock/" + purchase.get().product(), stock -> stock.add(purchase.get().count()));
    return become(why);
  }
  // end

  @Override
  public Future<Void> become(Status next) {
    status.set(next);
    summary.set(new Summary(purchase.get().product(), purchase.get().count(), purchase.get().cents(), next));
    return Future.succeededFuture();
  }

  @Override
  public Future<Status> status() {
    return Future.succeededFuture(status.get());
  }

  @Override
  public Future<Void> cancel() {
    if (status.get() == null || !List.of(buyer.get(), "support").contains(caller())) {
      throw new HandlerException(404, "NO_ORDER", "you have no such order");
    }
    return lapse();
  }

  private String caller() {
    return state().principal() == null ? "" : state().principal().name();
  }
}
