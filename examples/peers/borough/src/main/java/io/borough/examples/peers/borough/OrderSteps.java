package io.borough.examples.peers.borough;

import io.borough.Task;

/** The blocking tasks of an {@link Order}. */
public interface OrderSteps {
  /** Appends the digit 1. */
  long reserve(long order);

  /** Appends the digit 2. */
  long charge(long reservation);

  /** Appends the digit 3. */
  long ship(long payment);

  /** Steps that return at once. */
  final class Immediate implements OrderSteps {
    /** Called by the node for each attempt. */
    public Immediate(Task task) {}

    @Override
    public long reserve(long order) {
      return order * 10 + 1;
    }

    @Override
    public long charge(long reservation) {
      return reservation * 10 + 2;
    }

    @Override
    public long ship(long payment) {
      return payment * 10 + 3;
    }
  }
}
