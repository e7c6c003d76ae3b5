package io.borough.impl.client.blob;

import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.vertx.core.buffer.Buffer;

/**
 * The value under a blob's key: the format (1 byte), the blob's id (16), its length (8) and the number of its chunks
 * (4). All chunks but the last have one size, which the writer's limits have decided.
 */
public record BlobHead(Buffer id, long length, int chunks) {
  /** The length of every head. */
  public static final int BYTES = 29;

  private static final byte FORMAT = 1;
  private static final int SHARED_ID_BYTES = 15; // the key of the anchor of a time to live lacks the last one

  /**
   * Returns what follows a blob's key in the keys of all its chunks and anchors, or null for a value that is no head.
   * An id begins with a time, and so with two zero bytes. Applying a log entry depends on this method.
   */
  public static byte[] suffixOfParts(byte[] bytes, int value, int length) {
    if (length != BYTES || bytes[value] != FORMAT || bytes[value + 1] != 0 || bytes[value + 2] != 0) {
      return null;
    }
    byte[] suffix = new byte[1 + SHARED_ID_BYTES];
    System.arraycopy(bytes, value + 1, suffix, 1, SHARED_ID_BYTES);
    return suffix;
  }

  /** Returns whether a value, which may be null, is a head. */
  static boolean isHead(Buffer value) {
    return value != null && value.length() == BYTES && value.getByte(0) == FORMAT;
  }

  /** Reads a head, and throws {@code INVALID_ARGUMENT} for any other value. */
  static BlobHead of(Buffer value) {
    if (!isHead(value)) {
      throw Failures.received(ErrorCode.INVALID_ARGUMENT.failure("the key has a value that is no blob"));
    }
    return new BlobHead(value.getBuffer(1, 17), value.getLong(17), value.getInt(25));
  }

  /** Returns the prefix of the keys of a blob's chunks, which the chunk's number follows. */
  static Buffer chunksOf(Buffer key, Buffer id) {
    return key.copy().appendByte((byte) 0).appendBuffer(id);
  }

  Buffer toValue() {
    return Buffer.buffer().appendByte(FORMAT).appendBuffer(id).appendLong(length).appendInt(chunks);
  }

  /** Returns the size of all chunks but the last, given the size of any one. */
  long chunkBytes(int number, int bytes) {
    return Math.max(1, number > 0 && number == chunks - 1 ? (length - bytes) / number : bytes);
  }
}
