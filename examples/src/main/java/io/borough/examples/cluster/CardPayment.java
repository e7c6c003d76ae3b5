package io.borough.examples.cluster;

import io.borough.Task;
import io.borough.error.HandlerException;
import io.borough.examples.shop.Payments;
import io.vertx.core.Future;
import io.vertx.core.Vertx;

/**
 * The shop's tasks without a payment provider: the card's name decides. A provider would have to remember every charge
 * for as long as the demo runs.
 *
 * @param task the attempt that this object makes
 */
public record CardPayment(Task task) implements Payments {
  /** A card that is charged at once. */
  static final String GOOD = "good";
  /** A card that is declined. */
  static final String BAD = "bad";
  /** A card that is charged after a quarter of a minute. */
  static final String SLOW = "slow";

  private static final long SLOW_MS = 15_000;

  @Override
  public Future<Receipt> charge(String card, long cents) {
    Receipt receipt = new Receipt(task.id());
    return switch (card) {
      case BAD -> Future.failedFuture(new HandlerException(402, "DECLINED", "the card was declined"));
      case SLOW -> Vertx.currentContext().owner().timer(SLOW_MS).map(receipt);
      default -> Future.succeededFuture(receipt);
    };
  }

  @Override
  public Future<Receipt> charge(String card, long cents, String reference) {
    return charge(card, cents);
  }

  @Override
  public Future<Void> cancel(String reference) {
    return Future.succeededFuture();
  }

  @Override
  public Future<Receipt> refund(Receipt charge) {
    return Future.succeededFuture(new Receipt(task.id()));
  }
}
