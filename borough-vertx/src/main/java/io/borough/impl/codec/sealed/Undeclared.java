package io.borough.impl.codec.sealed;

import java.util.function.Supplier;

/** Marks the encoding of a value whose class only stands in for a declared type. Needs no Jackson. Thread: any. */
public final class Undeclared {
  private static final ScopedValue<Boolean> ENCODING = ScopedValue.newInstance();

  private Undeclared() {}

  /** Encodes a value as its own class, but a variant with its name, since the reader may ask for the sealed type. */
  public static <T> T encode(Supplier<T> encoding) {
    return ScopedValue.where(ENCODING, true).call(encoding::get);
  }

  static boolean isEncoding() {
    return ENCODING.isBound();
  }
}
