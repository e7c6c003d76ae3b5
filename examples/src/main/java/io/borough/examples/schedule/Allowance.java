package io.borough.examples.schedule;

import io.vertx.core.Future;

/** Pocket money that grows every week. */
public interface Allowance {
  /** Begins the weekly payments, by the clocks of a time zone. */
  Future<Void> begin(String zone);

  /** Makes one payment. */
  Future<Void> pay();

  /** Returns the cents. */
  Future<Long> balance();
}
