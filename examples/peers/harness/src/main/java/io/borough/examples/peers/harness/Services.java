package io.borough.examples.peers.harness;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Durable objects as a system's documentation teaches them: typed, with their messages and their state in JSON. What
 * reads them does so from the system's storage and not from its actors, and waits for that.
 *
 * <p>Thread: any; futures complete on whichever the client uses.
 */
public interface Services {
  /** Begins the name of a cart, which a number ends. */
  String CART = "cart/";
  /** Begins the name of a counter. */
  String COUNTER = "counter/";
  /** Begins the name of an account. */
  String ACCOUNT = "bank/";
  /** What an account holds at first: so much that no payment is refused. */
  long OPENING_CENTS = 1_000_000_000;

  /** Adds a piece of a product to a cart; completes with the pieces of all its products when that is durable. */
  CompletableFuture<Map<String, Integer>> add(String cart, String product);

  /** Reads the pieces of each product in carts. An unused cart has none. */
  List<Map<String, Integer>> carts(List<String> names) throws Exception;

  /** Adds one to a counter; completes with its new value when that is durable. */
  CompletableFuture<Long> count(String counter);

  /** Reads counters. An unused counter is 0. */
  List<Long> counts(List<String> names) throws Exception;

  /** Asks an account to debit a cent and to send it to another account; completes when the credit is durable. */
  CompletableFuture<?> pay(String from, String to);

  /** Reads by how many cents accounts differ from {@link #OPENING_CENTS}. */
  List<Long> gains(List<String> names) throws Exception;
}
