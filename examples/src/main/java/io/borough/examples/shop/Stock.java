package io.borough.examples.shop;

import io.borough.Internal;
import io.borough.Shared;
import io.vertx.core.Future;

/** The pieces of one product, in the partition {@code stock/PRODUCT}. */
public interface Stock {
  /** Adds pieces that were delivered, or that an order gives back. */
  Future<Void> add(int count);

  /** Takes pieces, or refuses with {@code SOLD_OUT}. */
  @Internal
  Future<Void> reserve(int count);

  /** Returns the pieces that no order has. */
  @Shared
  Future<Long> left();
}
