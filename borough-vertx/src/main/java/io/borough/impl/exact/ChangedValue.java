package io.borough.impl.exact;

/** Refuses what JSON would change. The message names classes and fields, and never has their content. */
final class ChangedValue extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  private final boolean raw;

  ChangedValue(String message) {
    this(message, false);
  }

  ChangedValue(String message, boolean raw) {
    super(message);
    this.raw = raw;
  }

  /** Returns whether the field has JSON that the application has written itself, for readers of another class. */
  boolean isOfRawValue() {
    return raw;
  }
}
