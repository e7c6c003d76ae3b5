package io.borough.verticles.gateway;

import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Gathers the chunks of a body in about as much memory as they have bytes, which is what the budget counts. One buffer
 * that grows would take up to twice as much. Not thread-safe.
 */
final class BodyChunks {
  /** 8 KiB: smaller chunks are copied together, because each buffer costs some hundred bytes. */
  private static final int PIECE_BYTES = 8 * 1_024;

  private final List<Buffer> pieces = new ArrayList<>(1);
  private Buffer small; // the last piece while it takes small chunks; otherwise null
  private int length;

  void add(Buffer chunk) {
    length += chunk.length();
    if (pieces.isEmpty() || chunk.length() >= PIECE_BYTES) {
      small = null;
      pieces.add(chunk);
    } else if (small != null && small.length() + chunk.length() <= PIECE_BYTES) {
      small.appendBuffer(chunk);
    } else {
      small = chunk.copy();
      pieces.add(small);
    }
  }

  /** Returns the chunks as one buffer, and forgets them. A body of one chunk, as most are, is not copied. */
  Buffer take() {
    Buffer whole = pieces.size() == 1 ? pieces.get(0) : Buffer.buffer(length);
    if (pieces.size() > 1) {
      pieces.forEach(whole::appendBuffer);
    }
    clear();
    return whole;
  }

  /** Forgets the chunks. */
  void clear() {
    pieces.clear();
    small = null;
    length = 0;
  }
}
