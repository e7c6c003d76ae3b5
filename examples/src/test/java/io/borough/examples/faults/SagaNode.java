package io.borough.examples.faults;

import io.borough.examples.shop.HttpPayments;
import io.borough.examples.shop.Payments;
import io.borough.options.TaskOptions;
import io.borough.verticles.cli.node.PreparedNode;
import java.net.URI;

/** A node that has the tasks of the shop and of {@link Steps}. Environment variables name their servers. */
public final class SagaNode {
  static final String PROVIDER = "PAYMENT_PROVIDER";
  static final String STEPS = "STEP_SERVER";

  private SagaNode() {}

  public static void main(String[] arguments) {
    PreparedNode.run(node -> {
      node.tasks(Payments.class, task -> new HttpPayments(URI.create(System.getenv(PROVIDER)), task.id()),
          new TaskOptions().setMaxAttempts(Integer.MAX_VALUE));
      node.task("step", new TaskOptions(), Steps.Actor::charge);
    }, arguments);
  }
}
