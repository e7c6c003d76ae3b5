package io.borough.impl.spi;

import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.function.Function;

/** A turn that reads and writes a key as one operation. */
public interface KeyUpdates {
  /**
   * Reads a value and calls a function, before any operation takes effect that is called after this method.
   *
   * @param key the key
   * @param change gets the value, or null when the key is absent, and writes by the turn
   * @param <T> the function's result
   * @return that result
   */
  <T> Future<T> update(Buffer key, Function<Buffer, T> change);
}
