package io.borough.verticles.simulation.workload.workflow;

import io.borough.Page;
import io.borough.Shared;
import io.vertx.core.Future;

/** The service of a {@link StockActor}. */
interface Stock {
  /** Reserves items, puts them back if the count is negative, or only notes the step if it is 0. */
  Future<Void> take(String run, long order, String step, int count);

  /** Returns how many items are reserved or shipped. */
  @Shared
  Future<Integer> taken();

  @Shared
  Future<Page<Long, Effect>> journal(String cursor);
}
