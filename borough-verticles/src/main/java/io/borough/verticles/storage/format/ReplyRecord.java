package io.borough.verticles.storage.format;

import io.borough.error.ErrorCode;
import io.borough.error.RejectedException;
import io.borough.impl.message.StorageMessages.ReadResult;
import io.borough.impl.wire.WireFormatException;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.vertx.core.buffer.Buffer;
import java.util.List;

/**
 * The replies that one log entry has added to one session, as the store keeps them.
 *
 * <p>Format 1: the format (1 byte), the session's first open number (8), when the record expires by the log's clock
 * (8), and the count of replies (4). Each reply has its request's number (8), its turn's revision (8), its length (4)
 * and its bytes.
 *
 * @param firstOpen after the entry; replies to lower numbers are released
 * @param expiresMs no earlier than the session's former records
 */
public record ReplyRecord(long firstOpen, long expiresMs, List<Reply> replies) {
  private static final int VERSION = 1;
  private static final int HEADER_BYTES = 21;
  private static final int REPLY_HEADER_BYTES = 20;

  /** The reply to the request with a number, which is a part of an array that must not change. */
  public record Reply(long sequence, long revision, byte[] bytes, int from, int length) {}

  public byte[] toBytes() {
    return write(new WireWriter(size())).takeBytes();
  }

  int size() {
    int size = HEADER_BYTES;
    for (Reply reply : replies) {
      size += REPLY_HEADER_BYTES + reply.length;
    }
    return size;
  }

  WireWriter write(WireWriter out) {
    return out.int8(VERSION).int64(firstOpen).int64(expiresMs)
        .list(replies, (wire, reply) -> wire.int64(reply.sequence).int64(reply.revision).int32(reply.length)
            .raw(reply.bytes, reply.from, reply.length));
  }

  /**
   * Reads a stored record.
   *
   * @throws io.borough.error.StorageException {@code CORRUPT_DATA}
   */
  public static ReplyRecord read(byte[] stored) {
    try {
      WireReader wire = new WireReader(stored);
      ReplyRecord read = read(wire, stored);
      wire.end();
      return read;
    } catch (WireFormatException | RejectedException e) {
      throw ErrorCode.CORRUPT_DATA.failure("a record with a session's replies is unreadable: " + e.getMessage(), e);
    }
  }

  static ReplyRecord read(WireReader wire, byte[] stored) {
    wire.version(VERSION);
    return new ReplyRecord(wire.int64(), wire.int64(), wire.list(in -> readReply(in, stored)));
  }

  private static Reply readReply(WireReader wire, byte[] stored) {
    long sequence = wire.int64();
    long revision = wire.int64();
    int length = wire.int32();
    int from = wire.position();
    wire.skip(length);
    return new Reply(sequence, revision, stored, from, length);
  }

  /** Returns the reply to the request with a number and its revision, or null when the record has none. */
  public ReadResult find(long sequence) {
    for (Reply reply : replies) {
      if (reply.sequence == sequence) {
        return new ReadResult(Buffer.buffer().appendBytes(reply.bytes, reply.from, reply.length), reply.revision);
      }
    }
    return null;
  }
}
