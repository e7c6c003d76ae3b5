package io.borough.examples.peers.harness;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Durable balances, each an actor on a server. Thread: any; futures complete on whichever the client uses. */
public interface Accounts extends Client {
  /** Begins the name of an account, which goes on as that of one of the {@link Counters} does. */
  String PREFIX = "account-";

  /**
   * Asks an account to debit one and to send it to another account; completes when the credit is durable. A balance may
   * be negative.
   */
  CompletableFuture<?> transfer(String from, String to);

  /** Reads balances from the system's storage and not from its actors, and waits for that. An unused account has 0. */
  List<Long> balances(List<String> names) throws Exception;
}
