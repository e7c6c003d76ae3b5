package io.borough.examples.shop;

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
      Payments.register(node, URI.create(System.getenv(PROVIDER)));
      System.err.println(PORT_LINE + ShopServer.listen(Vertx.vertx(), node, 0).await().actualPort());
    }, arguments);
  }
}
