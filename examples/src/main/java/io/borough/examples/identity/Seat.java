package io.borough.examples.identity;

import io.borough.Internal;
import io.borough.Shared;

/** A seat that one user holds for ten minutes. */
public interface Seat {
  void hold();

  @Shared
  String holder();

  @Internal
  void lapse();
}
