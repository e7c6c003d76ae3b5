package io.borough.impl.spi;

import io.borough.codec.Codec;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * What typed keys and values need of a turn. A key is given as its <i>places</i>: its own bytes, and then those of
 * equal keys, at which its entry may lie too.
 */
public interface KeyUpdates {
  /** A turn or a read that finds a key at any of its places. */
  interface Reads {
    /**
     * Reads a key.
     *
     * @param places not empty
     * @return the value at the first place that has one, or null
     */
    Future<Buffer> getFirst(List<Buffer> places);
  }

  /**
   * Reads a value and calls a function, before any operation takes effect that is called after this method.
   *
   * @param places not empty
   * @param change gets the value, or null when the key is absent, and writes by the turn
   * @param <T> the function's result
   * @return that result
   */
  <T> Future<T> update(List<Buffer> places, Function<Buffer, T> change);

  /** Returns the lock that keeps the updates of declared values apart when several threads share the turn. */
  Object valueLock();

  /**
   * Deletes the entries at all places but the first, before any operation takes effect that is called afterwards.
   *
   * @param places not empty
   * @return the first place
   */
  Buffer vacate(List<Buffer> places);

  /**
   * Encodes a value to write, and refuses the turn with {@code INVALID_ARGUMENT} if it is JSON that is too deep.
   *
   * @param target names where the value is to be stored
   * @param codec the value's codec
   * @param encoding returns the value's bytes
   * @return those bytes
   */
  Buffer withinDepth(String target, Codec<?> codec, Supplier<Buffer> encoding);
}
