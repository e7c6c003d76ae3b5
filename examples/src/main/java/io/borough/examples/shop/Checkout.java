package io.borough.examples.shop;

import io.vertx.core.Future;
import java.util.Map;

/** The part of an {@link Order} that the shop's page may call. No caller of it can name a price. */
public interface Checkout {
  /** The price of a piece of each product. */
  Map<String, Long> CENTS = Map.of("tea", 450L, "coffee", 790L, "cocoa", 520L);

  /** Places the order at the shop's price. */
  Future<Void> buy(Choice choice);

  /** What a customer fills in. */
  record Choice(String product, int count, String card) {
    public Choice {
      if (product == null || !CENTS.containsKey(product) || count < 1 || count > 999) {
        throw new IllegalArgumentException("the shop sells 1 to 999 pieces of one of " + CENTS.keySet());
      } else if (card == null || !card.matches("\\w{1,20}")) {
        throw new IllegalArgumentException("a card has 1 to 20 letters or digits");
      }
    }
  }
}
