package io.borough.impl.wire;

import io.netty.buffer.ByteBuf;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.buffer.BufferInternal;

/**
 * Converts between Vert.x's buffers and Netty's without copying. The public {@link Buffer} only hands out copies of its
 * bytes, and has no access to its capacity. Thread: the buffer's owner.
 */
public final class NettyBuffers {
  private NettyBuffers() {}

  /** Returns a view that shares the buffer's bytes and has indexes of its own. */
  public static ByteBuf view(Buffer buffer) {
    return ((BufferInternal) buffer).getByteBuf();
  }

  /** Returns the buffer's own storage: a change of its indexes or capacity changes the buffer. */
  public static ByteBuf unwrap(Buffer buffer) {
    return ((BufferInternal) buffer).unwrap();
  }

  /** Returns a buffer that shares the given bytes. */
  public static Buffer wrap(ByteBuf bytes) {
    return BufferInternal.buffer(bytes);
  }

  /** Returns a buffer that can be appended to: the given one, or a copy of a view. */
  public static Buffer growable(Buffer buffer) {
    return ((BufferInternal) buffer).unwrap().maxCapacity() == Integer.MAX_VALUE ? buffer
        : Buffer.buffer(buffer.length()).appendBuffer(buffer);
  }
}
