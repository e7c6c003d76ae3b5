package io.borough.examples.transfer;

import io.borough.Shared;

// snippet: transfer-interface
/** A bank account in the partition {@code account/NAME}. */
public interface Account {
  /** Opens the account with a first deposit. */
  void open(long cents);

  /** Takes the money from this account now. The other account gets it soon, or this one gets it back. */
  void transfer(String to, long cents);

  /** Adds money. An account that was not opened refuses it. */
  void credit(long cents);

  /** Returns the balance in cents. */
  @Shared
  long balance();
}
// end
