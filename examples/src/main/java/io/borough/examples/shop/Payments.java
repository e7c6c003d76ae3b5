package io.borough.examples.shop;

import io.vertx.core.Future;

/** The tasks that call the payment provider. */
public interface Payments {
  /** Charges a card, or refuses with {@code DECLINED}. */
  Future<Receipt> charge(String card, long cents);

  /** Charges a card under a reference, by which {@link #cancel} finds the charge even if its receipt is lost. */
  Future<Receipt> charge(String card, long cents, String reference);

  /** Takes back the charge of a reference, if there is one, and makes the provider decline any that arrives later. */
  Future<Void> cancel(String reference);

  /** Pays a charge back. */
  Future<Receipt> refund(Receipt charge);

  /** The provider's answer. */
  record Receipt(String id) {}
}
