package com.example.counter;

import io.borough.Shared;
import io.borough.ValueDeclaration;

/** A counter in the partition {@code counter/NAME}. */
public interface Counter {
  /** The stored count, which the actor writes and the feed follows. */
  ValueDeclaration<Long> COUNT = ValueDeclaration.of("count", Long.class, 0L);

  /** Adds a positive amount, and returns the new count. Takes effect once, also when a node fails meanwhile. */
  long add(long amount);

  /** Returns the count, which begins at 0. */
  @Shared
  long count();
}
