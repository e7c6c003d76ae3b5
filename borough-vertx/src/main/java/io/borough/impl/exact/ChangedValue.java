package io.borough.impl.exact;

/** Refuses what JSON would change. The message names classes and fields, and never has their content. */
final class ChangedValue extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  ChangedValue(String message) {
    super(message);
  }
}
