package io.borough.impl.encoding;

import io.borough.error.ErrorCode;
import java.io.ByteArrayOutputStream;

/**
 * Collects the JSON of a body, and throws {@code PAYLOAD_TOO_LARGE} as soon as no node would take it. An endless
 * {@link Iterable} would otherwise fill the heap before its size is checked.
 *
 * <p>Thread: one.
 */
final class BodyBytes extends ByteArrayOutputStream {
  /** The largest value of the option {@code maxBatchBytes}. */
  private static final int MAX_BYTES = 16 << 20;

  private boolean overflown;

  BodyBytes() {
    super(0); // Jackson writes a small value in one call
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    overflown |= length > MAX_BYTES - count;
    requireRoom();
    super.write(bytes, offset, length);
  }

  /** Throws if a write was refused. Jackson wraps what that write has thrown. */
  void requireRoom() {
    if (overflown) {
      throw ErrorCode.PAYLOAD_TOO_LARGE.failure("a body of more than " + MAX_BYTES + " bytes. An Iterable is sent as"
          + " one JSON array: for any number of items, declare an ItemStream and return ItemStream.of(items), or"
          + " write them to a sink by writeAll(items)");
    }
  }

  /** Returns the bytes, after the last write. */
  byte[] bytes() {
    return count == buf.length ? buf : toByteArray();
  }
}
