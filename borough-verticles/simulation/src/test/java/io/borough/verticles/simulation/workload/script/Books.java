package io.borough.verticles.simulation.workload.script;

import io.vertx.core.Future;

/** What a script's steps call: as tasks outside the cluster, and as the service of a {@link LedgerActor}. */
interface Books {
  /** The token, which may be null, does not tell what is booked. */
  Future<Integer> book(Booking booking, String token);

  /** Refuses a receipt that is not the booking's. */
  Future<Void> reverse(Booking booking, int receipt);
}
