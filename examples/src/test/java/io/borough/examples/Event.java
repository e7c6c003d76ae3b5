package io.borough.examples;

import io.vertx.core.Future;

/** An event in the partition {@code event/ID}. */
public interface Event {
  /** Holds a seat. */
  Future<Void> hold(long seat);

  /** Frees a range of seats. */
  Future<Void> free(long first, long last);

  /** A seat that is not free. */
  enum Seat { HELD, SOLD }
}
