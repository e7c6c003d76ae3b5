package io.borough.verticles.simulation.workload;

/**
 * The promises that Borough does not keep where two features meet. No invariant has any other exception.
 * {@code -Dborough.strict=NAME} withdraws one of them, so that seeds fail by it.
 */
public enum KnownGap {
  /** A view that was current is built anew after a stop of all nodes. */
  STOP_REBUILDS_VIEWS;

  private static final KnownGap STRICT =
      System.getProperty("borough.strict") == null ? null : valueOf(System.getProperty("borough.strict"));

  /** Returns whether a check is waived, given whether its case lies in this gap. */
  public boolean excuses(boolean applies) {
    return applies && this != STRICT;
  }
}
