package io.borough.examples.limiter;

import io.borough.Shared;

/** The limit of one key, such as a customer or an address. */
public interface Limiter {
  /** Takes a token. Throws a HandlerException, whose reason is RATE_LIMITED, when there is none. */
  void take();

  /** Returns how many tokens are left. */
  @Shared
  int remaining();
}
