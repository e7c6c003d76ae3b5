package io.borough.verticles.gateway.flow;

import io.borough.impl.wire.NettyBuffers;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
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

  /** 2 MiB: a larger body stays in its pieces, because the collector G1 may find no place for one large array. */
  private static final int MAX_ARRAY_BYTES = 2 << 20;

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
    Buffer whole = pieces.size() == 1 ? pieces.get(0) : length <= MAX_ARRAY_BYTES ? copied() : joined();
    clear();
    return whole;
  }

  private Buffer copied() {
    Buffer whole = Buffer.buffer(length);
    pieces.forEach(whole::appendBuffer);
    return whole;
  }

  private Buffer joined() {
    return NettyBuffers.wrap(Unpooled.wrappedBuffer(pieces.stream().map(NettyBuffers::view).toArray(ByteBuf[]::new)));
  }

  /** Forgets the chunks. */
  void clear() {
    pieces.clear();
    small = null;
    length = 0;
  }
}
