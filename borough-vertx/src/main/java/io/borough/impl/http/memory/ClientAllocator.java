package io.borough.impl.http.memory;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;

/**
 * Gives a connection small buffers on the heap while {@link ClientReads#BUFFERS} is scarce, and its usual ones
 * otherwise. Netty reads up to 64 KiB at once, and a connection that has read ignores a new setting for that. A pooled
 * buffer that waits also keeps its whole chunk of direct memory, which is many times its size.
 *
 * <p>Thread: any.
 */
final class ClientAllocator extends AbstractByteBufAllocator {
  private static final int READ_BYTES = 4_096;

  private final ByteBufAllocator usual;

  ClientAllocator(ByteBufAllocator usual) {
    this.usual = usual;
  }

  private static boolean isScarce() {
    return ClientReads.BUFFERS.isScarce();
  }

  @Override
  public ByteBuf ioBuffer(int initialCapacity) {
    return isScarce() ? heapBuffer(Math.min(initialCapacity, READ_BYTES)) : usual.ioBuffer(initialCapacity);
  }

  @Override
  public ByteBuf buffer(int initialCapacity) {
    return isScarce() ? heapBuffer(initialCapacity) : usual.buffer(initialCapacity);
  }

  @Override
  protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
    return (isScarce() ? UnpooledByteBufAllocator.DEFAULT : usual).heapBuffer(initialCapacity, maxCapacity);
  }

  @Override
  protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
    return usual.directBuffer(initialCapacity, maxCapacity);
  }

  /** Without a pool, Netty does not copy what waits to be written. */
  @Override
  public boolean isDirectBufferPooled() {
    return !isScarce() && usual.isDirectBufferPooled();
  }
}
