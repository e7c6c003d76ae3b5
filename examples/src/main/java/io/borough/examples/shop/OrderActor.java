package io.borough.examples.shop;

import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.TaskResult;
import io.borough.Value;
import io.borough.error.HandlerException;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;

/** An order in its partition. Each turn takes one step, and asks for the next. */
public final class OrderActor extends ServiceActor implements Order {
  private final Value<Purchase> purchase = declareValue("purchase", Purchase.class, null);
  private final Value<Status> status = declareValue("status", Status.class, null);
  private final Value<Summary> summary = declareValue(SUMMARY);

  // snippet: shop-place
  @Override
  public Future<Void> place(Purchase wanted) {
    if (status.get() != null) {
      throw new HandlerException(409, "PLACED", "the order was placed before");
    }
    purchase.set(wanted);
    turn().send(Stock.class, "stock/" + wanted.product(), stock -> stock.reserve(wanted.count()))
        .onRefusal(Order.class, Order::soldOut);
    turn().setTimer("lapse", wanted.patience(), Order.class, Order::lapse);
    return become(Status.RESERVING);
  }
  // end

  @Override
  public Future<Void> soldOut() {
    return become(Status.SOLD_OUT);
  }

  // snippet: shop-pay
  @Override
  public Future<Void> reserved() {
    if (status.get() == Status.LAPSED) {
      return release(Status.LAPSED);
    }
    JsonObject charge = JsonObject.of("card", purchase.get().card(), "cents", purchase.get().cents());
    turn().startTask("payment", "charge", Payload.of(charge));
    return become(Status.PAYING);
  }

  @Override
  protected Future<Void> taskEnded(TaskResult result) {
    boolean lapsed = status.get() == Status.LAPSED;
    if (!result.succeeded()) {
      return lapsed ? become(Status.LAPSED) : release(Status.DECLINED);
    } else if (result.name().equals("refund")) {
      return become(Status.REFUNDED);
    } else if (lapsed) { // the card was charged too late
      turn().startTask("payment", "refund", result.payload());
      return become(Status.LAPSED);
    }
    return become(Status.PAID);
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

  private Future<Void> become(Status next) {
    status.set(next);
    summary.set(new Summary(purchase.get().product(), purchase.get().count(), purchase.get().cents(), next));
    return Future.succeededFuture();
  }

  @Override
  public Future<Status> status() {
    return Future.succeededFuture(status.get());
  }
}
