package io.borough.verticles.bench.service;

import io.borough.ServiceActor;
import io.borough.Value;

/** A counter in a declared value. */
public interface CounterService {
  String PREFIX = "bench-counter/";

  /** Adds to the count, and returns the new count. */
  long add(long amount);

  /** A counter in its partition. */
  final class Actor extends ServiceActor implements CounterService {
    private final Value<Long> count = declareValue("count", Long.class, 0L);

    @Override
    public long add(long amount) {
      return count.update(previous -> previous + amount);
    }
  }
}
