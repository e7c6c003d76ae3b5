package io.borough.examples.cart;

import io.borough.Borough;
import io.borough.examples.OneNode;
import io.borough.examples.cart.Cart.Empty;
import io.borough.examples.cart.Cart.Item;
import io.borough.examples.cart.Cart.Order;
import io.borough.options.ActorOptions;
import io.vertx.core.Future;
import java.io.IOException;

/** Fills a cart, buys what it has, and prints the order. */
public final class CartExample {
  private CartExample() {}

  /**
   * Runs the example.
   *
   * @param arguments none
   */
  public static void main(String[] arguments) throws IOException {
    System.out.println(OneNode.run(CartExample::run));
  }

  /**
   * Runs the example.
   *
   * @param borough a node, which may have started already
   * @return what was bought
   */
  public static Future<String> run(Borough borough) {
    // snippet: cart-calls
    return borough.start(() -> borough.deployService("cart/*", Cart.class, CartActor::new, new ActorOptions()))
        .compose(started -> borough.call(Cart.class, "cart/ada", cart -> cart.add(new Item("tea", 2))))
        .compose(content -> borough.call(Cart.class, "cart/ada", cart -> cart.add(new Item("milk", 1))))
        .compose(content -> borough.service(Cart.class, "cart/ada").checkOut("order-17"))
        .map(outcome -> switch (outcome) {
          case Order order -> "bought " + order.items();
          case Empty _ -> "the cart is empty";
        });
    // end
  }
}
