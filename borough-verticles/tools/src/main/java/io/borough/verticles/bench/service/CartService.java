package io.borough.verticles.bench.service;

import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Value;
import io.borough.error.HandlerException;
import java.util.Map;
import java.util.TreeMap;

/** The guide's shopping cart, without its timer and its orders. */
public interface CartService {
  String PREFIX = "bench-cart/";

  /** Adds an item, and returns what the cart has now. */
  Content add(Item item);

  /** Returns what the cart has. */
  @Shared
  Content content();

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
  record Content(Map<String, Integer> items) {
    private static final int MAX_PRODUCTS = 100;

    Content plus(Item item) {
      Map<String, Integer> more = new TreeMap<>(items);
      more.merge(item.product(), item.count(), Integer::sum);
      if (more.size() > MAX_PRODUCTS) {
        throw new HandlerException(409, "CART_FULL", "a cart has at most " + MAX_PRODUCTS + " products");
      }
      return new Content(more);
    }
  }

  /** A cart in its partition. */
  final class Actor extends ServiceActor implements CartService {
    private final Value<Content> content = declareValue("content", Content.class, new Content(Map.of()));

    @Override
    public Content add(Item item) {
      content.set(content.get().plus(item));
      return content();
    }

    @Override
    public Content content() {
      return content.get();
    }
  }
}
