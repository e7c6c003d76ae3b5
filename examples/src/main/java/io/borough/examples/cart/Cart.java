package io.borough.examples.cart;

import io.borough.Internal;
import io.borough.Shared;
import java.util.Map;

// snippet: cart-interface
/** One customer's shopping cart. */
public interface Cart {
  /** Adds an item, and returns what the cart has now. */
  Content add(Item item);

  /** Returns what the cart has. */
  @Shared
  Content content();

  /** Empties the cart into an order. The same order may be asked for again, and is returned again. */
  Outcome checkOut(String orderId);

  /** Empties the cart. */
  @Internal // no request can call it
  void abandon();

  /** So many pieces of a product. */
  record Item(String product, int count) {
    public Item { // also called for what HTTP clients send: who sends something else is refused
      if (product == null || product.isBlank() || count < 1 || count > 1_000) {
        throw new IllegalArgumentException("an item is 1 to 1,000 pieces of a product");
      }
    }
  }

  /** The pieces of each product. */
  record Content(Map<String, Integer> items) {}

  /** How a check-out has ended. */
  sealed interface Outcome {}

  /** What was bought. */
  record Order(String orderId, Map<String, Integer> items) implements Outcome {}

  /** There was nothing to buy. */
  record Empty() implements Outcome {}
}
// end
