package io.borough.examples.prices;

import io.vertx.core.Future;

/** A list of prices, which only the last holder of a lock may change. */
public interface Prices {
  /** Sets a price, unless the token is a previous holder's. */
  Future<Void> set(long token, String article, long cents);

  /** Returns a price, or null. */
  Future<Long> get(String article);
}
