package com.example.counter;

import io.borough.Borough;
import io.borough.ServiceActor;
import io.borough.Value;
import io.borough.error.HandlerException;
import io.vertx.core.Future;

/** One counter. It runs on the node that leads its partition, one turn at a time. */
public final class CounterActor extends ServiceActor implements Counter {
  private final Value<Long> count = declareValue(COUNT);

  /** Deploys the counters. Every node does that, in production and in tests. */
  static Future<String> deploy(Borough node) {
    return node.deployService("counter/*", Counter.class, CounterActor::new);
  }

  @Override
  public long add(long amount) {
    long max = turn().principal() == null ? 1_000 : 1_000_000; // a user who has logged in may add more
    if (amount < 1 || amount > max) {
      throw new HandlerException(400, "BAD_AMOUNT", "an amount is 1 to " + max);
    }
    count.set(count.get() + amount);
    return count();
  }

  @Override
  public long count() {
    return count.get();
  }
}
