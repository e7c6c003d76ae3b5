package io.borough.examples.schedule;

import io.borough.Cron;
import io.borough.ServiceActor;
import io.borough.Value;
import io.vertx.core.Future;

/** Pays on each Saturday morning. */
public final class AllowanceActor extends ServiceActor implements Allowance {
  private final Value<Long> cents = declareValue("cents", Long.class, 0L);

  /** Called by the node for each partition. */
  public AllowanceActor() {}

  // snippet: schedule-actor
  @Override
  public Future<Void> begin(String zone) {
    turn().setCron("weekly", Cron.parse("0 9 * * SAT", zone), Allowance.class, Allowance::pay);
    return Future.succeededFuture();
  }

  @Override
  public Future<Void> pay() {
    cents.set(cents.get() + 500);
    return Future.succeededFuture();
  }
  // end

  @Override
  public Future<Long> balance() {
    return Future.succeededFuture(cents.get());
  }
}
