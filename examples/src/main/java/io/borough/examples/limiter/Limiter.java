package io.borough.examples.limiter;

import io.borough.Shared;
import io.vertx.core.Future;

/** The limit of one key, such as a customer or an address. */
public interface Limiter {
  /** Takes a token. Fails with a HandlerException, whose reason is RATE_LIMITED, when there is none. */
  Future<Void> take();

  /** Returns how many tokens are left. */
  @Shared
  Future<Integer> remaining();
}
