package io.borough.impl.transport.socket;

import io.borough.impl.transport.frame.UnfinishedFrames;
import io.borough.impl.wire.WireFormatException;
import io.borough.impl.wire.WireReader;
import io.netty.buffer.ByteBuf;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * Splits the bytes of a connection into packets: a length of 32 bits, then as many bytes.
 *
 * <p>Memory is allocated for bytes that have arrived, never for those that are only announced. A large packet is
 * gathered in one of the {@link SpareArrays}, if one is free. Not thread-safe.
 */
final class PacketReader {
  private static final byte[] EMPTY = new byte[0];
  private static final int PREFIX = 4;
  private static final int LARGE_BYTES = 32 << 10;
  private static final int HAZELCAST = 0x485a43; // "HZC", with which a member of Hazelcast begins

  private final Consumer<WireReader> packets;
  private final SpareArrays spares;
  private int maxBytes;
  private byte[] bytes = EMPTY; // those up to end are not read yet
  private int end;
  private boolean borrowed; // the array is a spare one

  /**
   * Makes a reader.
   *
   * @param packets receives each packet; must not keep the reader that it is given
   */
  PacketReader(int maxBytes, SpareArrays spares, Consumer<WireReader> packets) {
    this.maxBytes = maxBytes;
    this.spares = spares;
    this.packets = packets;
  }

  /** Sets the length of the longest packet from now on. */
  void setMaxBytes(int count) {
    maxBytes = count;
  }

  /**
   * Takes bytes, and passes on the packets that are complete now.
   *
   * @throws WireFormatException when a packet is empty or too long; nothing can be read after that
   */
  void received(ByteBuf buffer) {
    append(buffer);
    int start = 0;
    while (end - start >= PREFIX) {
      int length = new WireReader(bytes, start, PREFIX).int32();
      if (length <= 0 || length > maxBytes) {
        throw new WireFormatException(length >>> 8 == HAZELCAST
            ? "it is a member of Hazelcast: its node has the transport BUS, and this one SOCKETS"
            : "it sends a packet of " + length + " bytes, and " + maxBytes + " are allowed");
      }
      if (end - start - PREFIX < length) {
        break;
      }
      packets.accept(new WireReader(bytes, start + PREFIX, length));
      start += PREFIX + length;
    }
    if (start >= end) {
      clear();
    } else if (start > 0) {
      end -= start;
      byte[] rest = borrowed ? bytes : new byte[end];
      System.arraycopy(bytes, start, rest, 0, end);
      bytes = rest;
    }
  }

  /** Returns the number of bytes of the packet that is not complete yet. */
  int heldBytes() {
    return end;
  }

  /** Drops the packet that is not complete yet; nothing can be read after that. */
  void clear() {
    replace(EMPTY, false);
    end = 0;
  }

  private void append(ByteBuf buffer) {
    int count = buffer.readableBytes();
    if (end + count > bytes.length) {
      grow(end + count);
    }
    buffer.readBytes(bytes, end, count);
    end += count;
  }

  private void grow(int needed) {
    byte[] spare = needed >= LARGE_BYTES && needed <= Math.min(maxBytes, SpareArrays.BYTES) ? spares.borrow() : null;
    if (spare != null) {
      System.arraycopy(bytes, 0, spare, 0, end);
      replace(spare, true);
      return;
    }
    int free = UnfinishedFrames.FREE_BYTES; // past these, the buffer grows with the bytes that are counted
    int doubled = end <= free ? Math.min(2 * end, free) : 2 * end - free;
    replace(Arrays.copyOf(bytes, Math.max(needed, Math.min(doubled, PREFIX + maxBytes))), false);
  }

  private void replace(byte[] next, boolean isSpare) {
    if (borrowed) {
      spares.giveBack(bytes);
    }
    bytes = next;
    borrowed = isSpare;
  }
}
