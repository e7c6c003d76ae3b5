package io.borough.impl.transport.socket;

import io.borough.impl.transport.frame.UnfinishedFrames;
import io.borough.impl.wire.WireFormatException;
import io.borough.impl.wire.WireReader;
import io.vertx.core.buffer.Buffer;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * Splits the bytes of a connection into packets: a length of 32 bits, then as many bytes.
 *
 * <p>Memory is allocated for bytes that have arrived, never for those that are only announced. Not thread-safe.
 */
final class PacketReader {
  private static final byte[] EMPTY = new byte[0];
  private static final int PREFIX = 4;
  private static final int HAZELCAST = 0x485a43; // "HZC", with which a member of Hazelcast begins

  private final Consumer<WireReader> packets;
  private int maxBytes;
  private byte[] bytes = EMPTY; // those up to end are not read yet
  private int end;

  /**
   * Makes a reader.
   *
   * @param packets receives each packet; must not keep the reader that it is given
   */
  PacketReader(int maxBytes, Consumer<WireReader> packets) {
    this.maxBytes = maxBytes;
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
  void received(Buffer buffer) {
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
    if (start > 0) {
      bytes = start == end ? EMPTY : Arrays.copyOfRange(bytes, start, end);
      end -= start;
    }
  }

  /** Returns the number of bytes of the packet that is not complete yet. */
  int heldBytes() {
    return end;
  }

  /** Drops the packet that is not complete yet; nothing can be read after that. */
  void clear() {
    bytes = EMPTY;
    end = 0;
  }

  private void append(Buffer buffer) {
    int count = buffer.length();
    if (end == 0) {
      bytes = buffer.getBytes();
    } else {
      if (end + count > bytes.length) {
        int free = UnfinishedFrames.FREE_BYTES; // past these, the buffer grows with the bytes that are counted
        int doubled = end <= free ? Math.min(2 * end, free) : 2 * end - free;
        bytes = Arrays.copyOf(bytes, Math.max(end + count, Math.min(doubled, PREFIX + maxBytes)));
      }
      buffer.getBytes(bytes, end);
    }
    end += count;
  }
}
