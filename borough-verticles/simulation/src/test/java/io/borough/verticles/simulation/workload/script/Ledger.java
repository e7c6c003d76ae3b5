package io.borough.verticles.simulation.workload.script;

import io.borough.Page;
import io.borough.Shared;
import io.vertx.core.Future;

/** The service of a {@link LedgerActor}. */
interface Ledger extends Books {
  @Shared
  Future<Page<Long, Line>> journal(String cursor);
}
