package io.borough.impl.view;

import io.borough.ViewFunction;
import io.borough.impl.encoding.StateCodecs;
import io.borough.impl.error.Failures;
import io.borough.impl.spi.RangedViewFunction;

/** Checks the entries of a view that a client keeps. A client has no schemas, so the bytes decide. Thread: any. */
public final class ClientViews {
  private ClientViews() {}

  /**
   * Returns a function that throws for an entry which has an unknown field, and lacks a declared one.
   *
   * @param function may be null, which the declaration refuses
   */
  public static ViewFunction checked(ViewFunction function) {
    if (!(function instanceof RangedViewFunction declared) || declared.values() == null) {
      return function;
    }
    return StateCodecs.typeOf(declared.values()) == null ? function : declared.checking(value -> {
      try {
        declared.values().decode(value);
      } catch (IllegalArgumentException e) {
        throw new IllegalStateException("the entry has another form than the view reads: " + Failures.messageOf(e)
            + ". If a migration converts it, finish the roll and run \"borough migrate\".", e);
      }
    });
  }
}
