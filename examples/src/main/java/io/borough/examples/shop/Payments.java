package io.borough.examples.shop;

import io.borough.Borough;
import io.borough.options.TaskOptions;
import io.vertx.core.Future;
import java.net.URI;

/** The tasks that call the payment provider. */
public interface Payments {
  /** Charges a card, or refuses with {@code DECLINED}. */
  Future<Receipt> charge(String card, long cents);

  /** Pays a charge back. */
  Future<Receipt> refund(Receipt charge);

  /** The provider's answer. */
  record Receipt(String id) {}

  /** Gives a data node the tasks. They never give up, because a failed attempt may have charged the card. */
  static void register(Borough borough, URI provider) {
    borough.tasks(Payments.class, task -> new HttpPayments(provider, task.id()),
        new TaskOptions().setMaxAttempts(Integer.MAX_VALUE));
  }
}
