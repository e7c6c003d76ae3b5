package io.borough.examples.shop;

import io.borough.options.TaskOptions;
import io.borough.verticles.cli.node.PreparedNode;
import io.vertx.core.Vertx;
import java.net.URI;

/** A node with the shop's tasks and page; flags add the actors. It logs the page's port after {@link #PORT_LINE}. */
public final class ShopNode {
  static final String PROVIDER = "PAYMENT_PROVIDER";
  static final String PORT_LINE = "the shop's port is ";

  private ShopNode() {}

  public static void main(String[] arguments) {
    PreparedNode.run(node -> {
      node.tasks(Payments.class, task -> new HttpPayments(URI.create(System.getenv(PROVIDER)), task.id()),
          new TaskOptions().setMaxAttempts(Integer.MAX_VALUE));
      System.err.println(PORT_LINE + new ShopServer(Vertx.vertx(), node).listen(0).await().actualPort());
    }, arguments);
  }
}
