package io.borough.cluster.impl.value;

import io.vertx.core.buffer.impl.BufferImpl;

/**
 * Bytes that anybody may have written, for readers that trust the lengths in them. A buffer of Vert.x allocates a range
 * before it checks it, so that four bytes can take two gigabytes. Only its internal class lets that be changed.
 */
final class BoundedBuffer extends BufferImpl {
  BoundedBuffer(byte[] bytes) {
    super(bytes);
  }

  /** Also reads the ranges of {@code getString} and {@code getBuffer}. */
  @Override
  public byte[] getBytes(int start, int end) {
    if (start < 0 || end > length()) {
      throw new IndexOutOfBoundsException("a length in it is more than its bytes can fill");
    }
    return super.getBytes(start, end);
  }
}
