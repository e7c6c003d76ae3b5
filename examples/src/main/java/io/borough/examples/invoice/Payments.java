package io.borough.examples.invoice;

import io.borough.Borough;
import io.borough.options.TaskOptions;
import io.vertx.core.Future;

/** A payment service outside of the cluster. */
@FunctionalInterface
public interface Payments {
  /**
   * Charges an amount once for each key, and returns the receipt. Throws a {@link
   * io.borough.error.HandlerException} when the payment is declined.
   */
  String charge(String idempotencyKey, long cents);

  /** Deploys the invoices that this service pays. */
  static Future<String> deploy(Borough borough, Payments payments) {
    // snippet: task-function
    borough.tasks(Billing.class, task -> cents -> payments.charge(task.id(), cents),
        new TaskOptions().setMaxRunning(32));
    return borough.deployService("invoice/*", Invoice.class, InvoiceActor::new);
    // end
  }
}
