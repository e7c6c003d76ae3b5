package io.borough.examples.peers.borough;

import io.borough.ServiceActor;
import io.borough.Value;
import io.borough.error.HandlerException;
import java.util.Map;
import java.util.TreeMap;

/** The guide's shopping cart, without its orders and without its timer, for which Pekko has no durable equal. */
public interface Cart {
  /** Adds an item, and returns what the cart has now. */
  Content add(Item item);

  /** So many pieces of a product. */
  record Item(String product, int count) {
    /** Refuses what no cart holds. */
    public Item {
      if (product == null || product.isBlank() || count < 1 || count > 1_000) {
        throw new IllegalArgumentException("an item is 1 to 1,000 pieces of a product");
      }
    }
  }

  /** The pieces of each product. */
  record Content(Map<String, Integer> items) {}

  /** A cart in its partition. */
  final class Actor extends ServiceActor implements Cart {
    private static final int MAX_PRODUCTS = 100;

    private final Value<Content> content = declareValue("content", Content.class, new Content(Map.of()));

    /** Called by the node for each partition. */
    public Actor() {}

    @Override
    public Content add(Item item) {
      Map<String, Integer> items = new TreeMap<>(content.get().items());
      items.merge(item.product(), item.count(), Integer::sum);
      if (items.size() > MAX_PRODUCTS) {
        throw new HandlerException(409, "CART_FULL", "a cart has at most " + MAX_PRODUCTS + " products");
      }
      content.set(new Content(items));
      return content.get();
    }
  }
}
