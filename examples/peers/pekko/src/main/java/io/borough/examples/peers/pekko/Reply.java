package io.borough.examples.peers.pekko;

import java.util.Map;

/** What a service answers. */
sealed interface Reply extends JsonSerializable {
  /** Returns the id of the request. */
  long id();

  /** Has the pieces of each product in a cart. */
  record Content(long id, Map<String, Integer> items) implements Reply {}

  /** Has a counter's value, or the balance after a credit. */
  record Amount(long id, long amount) implements Reply {}

  /** Says why nothing was changed. */
  record Refusal(long id, String reason) implements Reply {}
}
