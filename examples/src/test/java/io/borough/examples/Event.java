package io.borough.examples;

/** An event in the partition {@code event/ID}. */
public interface Event {
  /** Holds a seat. */
  void hold(long seat);

  /** Frees a range of seats. */
  void free(long first, long last);

  /** A seat that is not free. */
  enum Seat { HELD, SOLD }
}
