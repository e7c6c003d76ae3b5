package io.borough.verticles.simulation.workload.workflow;

import io.borough.Page;
import io.borough.ServiceActor;
import io.borough.Table;
import io.borough.Value;
import io.borough.error.HandlerException;
import io.borough.verticles.simulation.workload.Users;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.LongSupplier;

/** The stock of a product, with a journal. It has no defence of its own against repeated or reordered calls. */
final class StockActor extends ServiceActor implements Stock {
  static final String PREFIX = "stock/";
  static final String SCARCE = PREFIX + "scarce";
  static final List<String> ALL = List.of(PREFIX + "a", PREFIX + "b", SCARCE);
  static final String SOLD_OUT = "SOLD_OUT";
  private static final int SCARCE_COUNT = 4;

  private final Value<Integer> taken = declareValue("taken", Integer.class, 0);
  private final Table<Long, Effect> journal = declareTable("journal", Long.class, Effect.class);
  private final Users users;
  private final LongSupplier ticks;

  StockActor(Users users, LongSupplier ticks) {
    this.users = users;
    this.ticks = ticks;
  }

  @Override
  public Future<Void> take(String run, long order, String step, int count) {
    if (turn().partition().equals(SCARCE) && taken.get() + count > SCARCE_COUNT) {
      throw new HandlerException(409, SOLD_OUT, "too few are left");
    }
    taken.update(former -> former + count);
    long tick = ticks.getAsLong();
    journal.put(tick, new Effect(tick, run, order, step, count < 0));
    return users.perhapsLater(Future.succeededFuture());
  }

  @Override
  public Future<Integer> taken() {
    return Future.succeededFuture(taken.get());
  }

  @Override
  public Future<Page<Long, Effect>> journal(String cursor) {
    return journal.page(cursor, 1_000);
  }
}
