package io.borough.examples.cluster;

import io.borough.Payload;
import io.borough.Task;
import io.borough.TaskFunction;
import io.borough.error.HandlerException;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;

/**
 * The shop's tasks {@code charge} and {@code refund} without a payment provider: the card's name decides. A provider
 * would have to remember every charge for as long as the demo runs.
 */
public final class CardPayment implements TaskFunction {
  /** A card that is charged at once. */
  static final String GOOD = "good";
  /** A card that is declined. */
  static final String BAD = "bad";
  /** A card that is charged after a quarter of a minute. */
  static final String SLOW = "slow";

  private static final long SLOW_MS = 15_000;

  @Override
  public Future<Payload> apply(Task task) {
    String card = task.payload().<JsonObject>body().getString("card", GOOD); // a refund names no card
    Payload receipt = Payload.of(JsonObject.of("id", task.id()));
    return switch (card) {
      case BAD -> Future.failedFuture(new HandlerException(402, "DECLINED", "the card was declined"));
      case SLOW -> Vertx.currentContext().owner().timer(SLOW_MS).map(receipt);
      default -> Future.succeededFuture(receipt);
    };
  }
}
