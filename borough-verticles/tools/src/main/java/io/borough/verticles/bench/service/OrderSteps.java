package io.borough.verticles.bench.service;

import io.borough.Task;

/** The blocking tasks of {@link OrderWorkflow}. Each appends its own digit to a number, which shows their order. */
public interface OrderSteps {
  /** Appends 1. */
  long reserve(long order);

  /** Appends 2. */
  long charge(long reservation);

  /** Appends 3. */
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
