package io.borough.impl.transport.socket;

import io.borough.impl.transport.frame.FrameWriter;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The few arrays in which the connections of a carrier gather large packets, so that a stream of such packets allocates
 * none. They are created on first use. Thread: the messenger's.
 */
final class SpareArrays {
  /** A large page of a blob, or a frame of an earlier version, and one read from a socket after it. */
  static final int BYTES = FrameWriter.MAX_FRAME_BYTES + (192 << 10);

  private static final int MAX_COUNT = 2;

  private final Deque<byte[]> free = new ArrayDeque<>();
  private int lent;

  /** Returns an array with any contents, or null when all are lent. */
  byte[] borrow() {
    if (lent == MAX_COUNT) {
      return null;
    }
    lent++;
    return free.isEmpty() ? new byte[BYTES] : free.pop();
  }

  void giveBack(byte[] array) {
    lent--;
    free.push(array);
  }
}
