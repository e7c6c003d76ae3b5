package io.borough.impl.command;

import io.borough.impl.wire.WireReader;
import io.vertx.core.buffer.Buffer;
import java.util.UUID;

/**
 * The id that a node gives a request which its caller has not named. Its bytes are a zero, with which no caller's id
 * begins, the session (16) and the number (8).
 *
 * @param session random, and the same for many requests of one node
 * @param sequence numbers the session's requests from 1
 */
public record GeneratedId(UUID session, long sequence) {
  private static final int BYTES = 25;

  /** Returns the id with these bytes, or null when they are an id of another kind. */
  public static GeneratedId of(Buffer id) {
    return id.length() != BYTES || id.getByte(0) != 0 ? null
        : new GeneratedId(new UUID(id.getLong(1), id.getLong(9)), id.getLong(17));
  }

  /** Returns the id in a part of an array, or null when the part is an id of another kind. */
  public static GeneratedId of(byte[] bytes, int from, int length) {
    if (length != BYTES || bytes[from] != 0) {
      return null;
    }
    WireReader wire = new WireReader(bytes, from + 1, length - 1);
    return new GeneratedId(new UUID(wire.int64(), wire.int64()), wire.int64());
  }

  /** Returns whether a number can be the session's first open one while this request is open. */
  public boolean isOpen(long firstOpen) {
    return firstOpen >= 1 && firstOpen <= sequence;
  }

  public Buffer toBuffer() {
    return Buffer.buffer(BYTES).appendByte((byte) 0).appendLong(session.getMostSignificantBits())
        .appendLong(session.getLeastSignificantBits()).appendLong(sequence);
  }
}
