package io.borough.examples.shop;

import io.borough.ValueDeclaration;
import io.borough.examples.shop.Payments.Receipt;
import io.borough.workflows.Step;
import io.borough.workflows.Workflow;
import io.borough.workflows.WorkflowStatus;

/** An order in the partition {@code order/ID}. Only its buyer and the token named {@code support} may cancel it. */
public interface Order extends Workflow<Order.Purchase, Receipt>, Checkout {
  /** The value that the order's actor writes, and that the shop's view and feed read. It is blank at first. */
  ValueDeclaration<Summary> SUMMARY = ValueDeclaration.of("summary", Summary.class, new Summary(null, 0, 0, null));

  /** What a customer buys. */
  record Purchase(String product, int count, String card, long cents) {
    public Purchase {
      if (product == null || card == null || count < 1 || cents < 1) {
        throw new IllegalArgumentException("a purchase has a product, a count, a card and a price");
      }
    }
  }

  /** What the shop's page shows of an order. */
  record Summary(String product, int count, long cents, Status status) {}

  /**
   * How far an order has come. A lapsed one was too slow or was cancelled, and any charge is taken back. One that an
   * operator has terminated shows as lapsed too, although nothing is undone.
   */
  enum Status {
    RESERVING, PAYING, PAID, SOLD_OUT, DECLINED, LAPSED;

    /** Returns a run's status in the shop's words. */
    public static Status of(WorkflowStatus<Receipt> run) {
      if (run.failure() != null) {
        boolean lapsed = run.failure().step() == null || run.failure().reason().equals(Step.GAVE_UP);
        return lapsed ? LAPSED : run.failure().step().equals("pay") ? DECLINED : SOLD_OUT;
      }
      boolean reserving = run.open().stream().anyMatch(step -> step.name().equals("reserve"));
      return reserving ? RESERVING : run.result() == null ? PAYING : PAID;
    }
  }
}
