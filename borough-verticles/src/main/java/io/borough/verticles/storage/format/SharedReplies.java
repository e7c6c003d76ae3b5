package io.borough.verticles.storage.format;

import io.borough.error.ErrorCode;
import io.borough.error.RejectedException;
import io.borough.impl.command.GeneratedId;
import io.borough.impl.message.StorageMessages.ReadResult;
import io.borough.impl.wire.WireFormatException;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;

/**
 * The {@link ReplyRecord}s of all sessions of one log entry under one key; since feature level 12. The key stays until
 * the last of them is removed, so a part may have expired, or be older than its session's latest {@code oldestIndex}.
 *
 * <p>Format 1: the format (1 byte) and the count of parts (4). Each part has its session's id (16), its
 * {@code oldestIndex} (8) and its record.
 */
public record SharedReplies(List<Part> parts) {
  private static final int VERSION = 1;
  private static final int KEY_BYTES = 9;
  private static final int HEADER_BYTES = 5;
  private static final int PART_HEADER_BYTES = 24;

  /**
   * The record of one session.
   *
   * @param oldestIndex the log index of the session's oldest record after the entry
   */
  public record Part(UUID session, long oldestIndex, ReplyRecord record) {}

  public static byte[] key(long index) {
    return ByteBuffer.allocate(KEY_BYTES).put(KeySpace.SESSION_REPLY.id()).putLong(index).array();
  }

  /** Returns whether a key of {@link KeySpace#SESSION_REPLY} is that of shared replies. */
  public static boolean isKey(byte[] key) {
    return key.length == KEY_BYTES;
  }

  /** Returns the log index in a key. */
  public static long index(byte[] key) {
    return ByteBuffer.wrap(key).getLong(1);
  }

  public byte[] toBytes() {
    int size = HEADER_BYTES;
    for (Part part : parts) {
      size += PART_HEADER_BYTES + part.record.size();
    }
    return new WireWriter(size).int8(VERSION)
        .list(parts, (wire, part) -> part.record.write(wire.int64(part.session.getMostSignificantBits())
            .int64(part.session.getLeastSignificantBits()).int64(part.oldestIndex)))
        .takeBytes();
  }

  /**
   * Reads a stored value.
   *
   * @throws io.borough.error.StorageException {@code CORRUPT_DATA}
   */
  public static SharedReplies read(byte[] stored) {
    try {
      WireReader wire = new WireReader(stored);
      wire.version(VERSION);
      List<Part> parts =
          wire.list(in -> new Part(new UUID(in.int64(), in.int64()), in.int64(), ReplyRecord.read(in, stored)));
      wire.end();
      return new SharedReplies(parts);
    } catch (WireFormatException | RejectedException e) {
      throw ErrorCode.CORRUPT_DATA.failure("a record with an entry's replies is unreadable: " + e.getMessage(), e);
    }
  }

  /** Returns the reply to a request and its revision, or null when no part has it. */
  public ReadResult find(GeneratedId request) {
    return parts.stream().filter(part -> part.session.equals(request.session())).findFirst()
        .map(part -> part.record.find(request.sequence())).orElse(null);
  }
}
