package io.borough.verticles.simulation.workload.workflow;

import io.borough.workflows.Workflow;
import io.vertx.core.Future;

/** The service of a {@link CheckoutActor}. The result is the bank's receipt. */
interface Checkout extends Workflow<Order, String> {
  Future<Void> decide(boolean approved);
}
