package io.borough.examples.cart;

import io.borough.Borough;
import io.borough.examples.OneNode;
import io.borough.examples.cart.Cart.Empty;
import io.borough.examples.cart.Cart.Item;
import io.borough.examples.cart.Cart.Order;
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
    System.out.println(OneNode.call(CartExample::run));
  }

  /**
   * Runs the example.
   *
   * @param borough a node, which may have started already
   * @return what was bought
   */
  public static String run(Borough borough) {
    // snippet: cart-calls
    borough.start(() -> borough.deployService("cart/*", Cart.class, CartActor::new)).await();

    Cart cart = borough.service(Cart.class, "cart/ada");
    cart.add(new Item("tea", 2));
    cart.add(new Item("milk", 1));
    return switch (cart.checkOut("order-17")) {
      case Order order -> "bought " + order.items();
      case Empty _ -> "the cart is empty";
    };
    // end
  }
}
