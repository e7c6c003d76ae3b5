package io.borough.examples.cluster;

import io.borough.Shared;
import io.vertx.core.Future;

/** Supplies the shop's stocks. Its partition has a timer, delayed messages and a task for the console to show. */
public interface Warehouse {
  /** Begins the regular deliveries. Also sends an empty delivery, which the stock refuses: a dead letter. */
  Future<Void> open();

  /** Sends pieces of every product, and pays the carrier. Runs when the warehouse's timer is due. */
  Future<Void> restock();

  /** Sends pieces of a product, which reach its stock half a minute later. */
  Future<Void> deliver(String product, int count);

  /** Returns how many deliveries were sent. */
  @Shared
  Future<Long> deliveries();
}
