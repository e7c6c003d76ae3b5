package io.borough.examples.shop;

import io.vertx.core.Future;

/** The tasks that call the payment provider. */
public interface Payments {
  /** Charges a card, or refuses with {@code DECLINED}. */
  Future<Receipt> charge(String card, long cents);

  /** Pays a charge back. */
  Future<Receipt> refund(Receipt charge);

  /** The provider's answer. */
  record Receipt(String id) {}
}
