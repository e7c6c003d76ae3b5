package io.borough.impl.recording;

import java.util.function.Supplier;

/**
 * The outcome of encoding a call's arguments. A failure waits until the encoding is needed, so the function that makes
 * the call can neither catch it nor have it hide a fault of its own.
 */
record Encoded<T>(T value, RuntimeException failure) {
  static <T> Encoded<T> now(Supplier<T> encoder) {
    try {
      return new Encoded<>(encoder.get(), null);
    } catch (RuntimeException e) { // whatever Jackson or an argument's method throws
      return new Encoded<>(null, e);
    }
  }

  T get() {
    if (failure != null) {
      throw failure;
    }
    return value;
  }
}
