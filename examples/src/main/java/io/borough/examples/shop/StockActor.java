package io.borough.examples.shop;

import io.borough.ServiceActor;
import io.borough.Value;
import io.borough.error.HandlerException;
import io.vertx.core.Future;

/** A product's stock in its partition. */
public final class StockActor extends ServiceActor implements Stock {
  private final Value<Long> left = declareValue("left", Long.class, 0L);

  @Override
  public Future<Void> add(int count) {
    if (count < 1) {
      throw new HandlerException(400, "BAD_COUNT", "a count is 1 or more");
    }
    left.update(former -> former + count);
    return Future.succeededFuture();
  }

  @Override
  public Future<Void> reserve(int count) {
    if (left.get() < count) {
      throw new HandlerException(409, "SOLD_OUT", left.get() + " pieces are left");
    }
    left.set(left.get() - count);
    return Future.succeededFuture();
  }

  @Override
  public Future<Long> left() {
    return Future.succeededFuture(left.get());
  }
}
