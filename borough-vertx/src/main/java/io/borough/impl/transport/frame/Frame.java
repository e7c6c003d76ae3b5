package io.borough.impl.transport.frame;

import io.borough.impl.wire.NettyBuffers;
import io.borough.impl.wire.WireFormatException;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.MessageCodec;

/** A frame as the event bus carries it. It is sent once, and its sender does not use it afterwards. */
public final class Frame {
  /** The length of the longest frame: a frame just below the limit, plus one largest message. */
  public static final int MAX_BYTES = FrameWriter.MAX_FRAME_BYTES + FrameWriter.MAX_MESSAGE_BYTES;
  /** What a waiting frame or packet costs besides its bytes: its header, buffer, promises and place in a queue. */
  public static final int WRITE_OVERHEAD_BYTES = 512;

  private ByteBuf bytes; // null once the event bus has encoded the frame

  Frame(WireWriter wire) {
    this(wire.view());
  }

  private Frame(ByteBuf bytes) {
    this.bytes = bytes;
  }

  public int length() {
    return bytes.readableBytes();
  }

  public void appendTo(Buffer buffer) {
    buffer.appendBuffer(NettyBuffers.wrap(bytes));
  }

  /** Returns a header followed by this frame. Large fields that the frame shares are not copied. */
  public Buffer after(Buffer header) {
    if (bytes.hasArray()) { // the copy lacks the array's spare capacity, which no budget counts
      return Buffer.buffer(header.length() + length()).appendBuffer(header).appendBuffer(NettyBuffers.wrap(bytes));
    }
    return NettyBuffers.wrap(Unpooled.wrappedBuffer(NettyBuffers.view(header), bytes));
  }

  public WireReader reader() {
    return bytes.hasArray() ? new WireReader(bytes.array(), bytes.arrayOffset(), length())
        : new WireReader(ByteBufUtil.getBytes(bytes));
  }

  /** Passes frames between Vert.x instances as their length and their bytes. */
  public static final class Codec implements MessageCodec<Frame, Frame> {
    public static final String NAME = "borough.frame";

    @Override
    public void encodeToWire(Buffer buffer, Frame frame) {
      ByteBuf bytes = NettyBuffers.unwrap(buffer);
      int needed = buffer.length() + Integer.BYTES + frame.length();
      if (needed > bytes.capacity()) { // Netty would round up to a power of two, and the budget counts the length
        bytes.capacity(needed);
      }
      buffer.appendInt(frame.length());
      frame.appendTo(buffer);
      frame.bytes = null; // Vert.x keeps the message, besides this copy, until the socket has taken the copy
    }

    @Override
    public Frame decodeFromWire(int position, Buffer buffer) {
      int length = buffer.getInt(position);
      int start = position + 4;
      if (length < 0 || length > buffer.length() - start) {
        throw new WireFormatException("a frame of " + length + " bytes in " + (buffer.length() - start));
      }
      return new Frame(NettyBuffers.view(buffer).slice(start, length)); // each message has a buffer of its own
    }

    @Override
    public Frame transform(Frame frame) {
      return frame;
    }

    @Override
    public String name() {
      return NAME;
    }

    @Override
    public byte systemCodecID() {
      return -1;
    }
  }
}
