package io.borough.examples.transfer;

import io.borough.Shared;
import io.vertx.core.Future;

// snippet: transfer-interface
/** A bank account in the partition {@code account/NAME}. */
public interface Account {
  /** Opens the account with a first deposit. */
  Future<Void> open(long cents);

  /** Takes the money from this account now. The other account gets it soon, or this one gets it back. */
  Future<Void> transfer(String to, long cents);

  /** Adds money. An account that was not opened refuses it. */
  Future<Void> credit(long cents);

  /** Returns the balance in cents. */
  @Shared
  Future<Long> balance();
}
// end
