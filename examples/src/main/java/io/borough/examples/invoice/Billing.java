package io.borough.examples.invoice;

import io.vertx.core.Future;

/** The tasks of invoices. */
// snippet: task-interface
public interface Billing {
  /** Charges an amount, and returns the receipt. */
  Future<String> charge(long cents);
}
// end
