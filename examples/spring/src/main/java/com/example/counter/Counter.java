package com.example.counter;

import io.borough.Shared;
import io.vertx.core.Future;

/** A counter in the partition {@code counter/NAME}. */
public interface Counter {
  /** Adds an amount, and returns the new count. Takes effect once, also when a node fails meanwhile. */
  Future<Long> add(long amount);

  /** Returns the count, which begins at 0. */
  @Shared
  Future<Long> count();
}
