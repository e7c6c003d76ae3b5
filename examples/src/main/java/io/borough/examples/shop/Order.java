package io.borough.examples.shop;

import io.borough.Internal;
import io.borough.Shared;
import io.borough.ValueDeclaration;
import io.vertx.core.Future;
import java.time.Duration;

/** An order in the partition {@code order/ID}. */
public interface Order extends Checkout {
  /** The value that the order's actor writes, and that the shop's view and feed read. It is blank at first. */
  ValueDeclaration<Summary> SUMMARY = ValueDeclaration.of("summary", Summary.class, new Summary(null, 0, 0, null));

  /** Places the order. It then reserves its pieces, and charges the card. */
  Future<Void> place(Purchase purchase);

  /** Returns how far the order has come; null before it is placed. */
  @Shared
  Future<Status> status();

  /** Lets an open order lapse now. Only its buyer may do that, and the token named {@code support}. */
  Future<Void> cancel();

  /** Takes the stock's answer. */
  @Internal
  Future<Void> reserved();

  /** Takes the receipt of the charge. */
  @Internal
  Future<Void> paid(Payments.Receipt receipt);

  /** Stores the status: the whole step after the stock's refusal, and after a refund. */
  @Internal
  Future<Void> become(Status next);

  /** Ends an order that is still open: when its timer is due, and when its card was declined. */
  @Internal
  Future<Void> end(Status why);

  /** What a customer buys, and how long the order may take. */
  record Purchase(String product, int count, String card, long cents, Duration patience) {
    public Purchase {
      if (product == null || card == null || patience == null || count < 1 || cents < 1) {
        throw new IllegalArgumentException("a purchase has a product, a count, a card, a price and a patience");
      }
    }
  }

  /** What the shop's page shows of an order. */
  record Summary(String product, int count, long cents, Status status) {}

  /** The steps of an order. A lapsed one is refunded if its payment succeeds late. */
  enum Status { RESERVING, PAYING, PAID, SOLD_OUT, DECLINED, LAPSED, REFUNDED }
}
