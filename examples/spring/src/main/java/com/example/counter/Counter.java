package com.example.counter;

import io.borough.Shared;

/** A counter in the partition {@code counter/NAME}. */
public interface Counter {
  /** Adds an amount, and returns the new count. Takes effect once, also when a node fails meanwhile. */
  long add(long amount);

  /** Returns the count, which begins at 0. */
  @Shared
  long count();
}
