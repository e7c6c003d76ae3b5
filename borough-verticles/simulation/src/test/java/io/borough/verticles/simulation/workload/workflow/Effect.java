package io.borough.verticles.simulation.workload.workflow;

/**
 * What a step has done at a stock or at the bank.
 *
 * @param tick orders all effects of the world, whatever the nodes' clocks say
 * @param run the run's id, since an order whose run was cleared may get another
 * @param step the names sort as the steps begin
 */
record Effect(long tick, String run, long order, String step, boolean undoes) {
  static final String PAY = "pay";
  static final String SHIP = "ship";

  static String item(int index) {
    return "item " + index;
  }

  @Override
  public String toString() {
    return undoes ? "undo " + step : step;
  }
}
