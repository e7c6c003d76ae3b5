package io.borough.examples.shop;

import io.borough.ServiceActor;
import io.borough.Value;
import io.borough.error.HandlerException;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;

/** An order in its partition. Each turn takes one step, and asks for the next. */
public final class OrderActor extends ServiceActor implements Order {
  private final Value<Purchase> purchase = declareValue("purchase", Purchase.class, null);
  private final Value<String> buyer = declareValue("buyer", String.class, "");
  private final Value<Summary> summary = declareValue(SUMMARY);

  @Override
  public Future<Void> buy(Choice choice) {
    if (!turn().partition().matches("order/\\P{Cc}{1,40}")) {
      throw new HandlerException(400, "BAD_REFERENCE", "a reference is one line of 1 to 40 characters");
    }
    long cents = choice.count() * CENTS.get(choice.product());
    return place(new Purchase(choice.product(), choice.count(), choice.card(), cents, Duration.ofMinutes(15)));
  }

  // snippet: shop-place
  @Override
  public Future<Void> place(Purchase wanted) {
    if (summary.get().status() != null) {
      throw new HandlerException(409, "PLACED", "the order was placed before");
    }
    purchase.set(wanted);
    buyer.set(caller());
    turn().send(Stock.class, "stock/" + wanted.product(), stock -> stock.reserve(wanted.count()))
        .onRefusal(Order.class, order -> order.become(Status.SOLD_OUT));
    turn().setTimer("lapse", wanted.patience(), Order.class, order -> order.end(Status.LAPSED));
    return become(Status.RESERVING);
  }
  // end

  // snippet: shop-pay
  @Override
  public Future<Void> reserved() {
    if (summary.get().status() == Status.LAPSED) {
      return release(Status.LAPSED);
    }
    turn().callTask("payment", Payments.class, bank -> bank.charge(purchase.get().card(), purchase.get().cents()))
        .onSuccess(Order.class, Order::paid).onFailure(Order.class, order -> order.end(Status.DECLINED));
    return become(Status.PAYING);
  }

  @Override
  public Future<Void> paid(Payments.Receipt receipt) {
    if (summary.get().status() != Status.LAPSED) {
      return become(Status.PAID);
    }
    turn().callTask("payment", Payments.class, bank -> bank.refund(receipt))
        .onSuccess(Order.class, order -> order.become(Status.REFUNDED));
    return Future.succeededFuture();
  }
  // end

  // snippet: shop-lapse
  @Override
  public Future<Void> end(Status why) {
    return switch (summary.get().status()) {
      case RESERVING -> become(why); // the stock's answer is still to come
      case PAYING -> release(why); // a running task continues, because it may have charged the card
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
    summary.set(new Summary(purchase.get().product(), purchase.get().count(), purchase.get().cents(), next));
    return Future.succeededFuture();
  }

  @Override
  public Future<Status> status() {
    return Future.succeededFuture(summary.get().status());
  }

  @Override
  public Future<Void> cancel() {
    if (summary.get().status() == null || !List.of(buyer.get(), "support").contains(caller())) {
      throw new HandlerException(404, "NO_ORDER", "you have no such order");
    }
    return end(Status.LAPSED);
  }

  private String caller() {
    return state().principal() == null ? "" : state().principal().name();
  }
}
