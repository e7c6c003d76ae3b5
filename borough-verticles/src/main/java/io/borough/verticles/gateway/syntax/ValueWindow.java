package io.borough.verticles.gateway.syntax;

import io.vertx.core.buffer.Buffer;

/**
 * The part of each value that a scan sends.
 *
 * @param offset the position of its first byte
 * @param bytes the most bytes that it has
 */
public record ValueWindow(long offset, long bytes) {
  /** Returns the part of a value, without copying it; empty when the value ends before the offset. */
  Buffer of(Buffer value) {
    int from = (int) Math.min(offset, value.length());
    return value.slice(from, from + (int) Math.min(bytes, value.length() - from));
  }
}
