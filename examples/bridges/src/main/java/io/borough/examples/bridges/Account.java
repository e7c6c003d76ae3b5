package io.borough.examples.bridges;

import io.borough.Shared;

/** A bank account in the partition {@code account/NAME}. It begins with a balance of zero. */
public interface Account {
  /** Adds money. */
  void credit(long cents);

  /** Takes the money from this account now. The other account gets it soon. */
  void transfer(String to, long cents);

  /** Pays money out, and publishes that as an event with the fields {@code cents} and {@code note}. */
  void withdraw(long cents, String note);

  /** Returns the balance in cents. */
  @Shared
  long balance();
}
