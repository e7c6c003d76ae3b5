package io.borough.impl.client.blob;

import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.vertx.core.buffer.Buffer;
import java.util.Arrays;

/**
 * The value under a blob's key: the format (1 byte), the blob's id (16), its length (8) and the number of its chunks
 * (4). All chunks but the last have one size, which the writer's limits have decided.
 */
public record BlobHead(Buffer id, long length, int chunks) {
  /** The length of every head. */
  public static final int BYTES = 29;

  static final int MAX_CHUNK_BYTES = 64 * 1024;

  private static final byte FORMAT = 1;
  private static final int ID_BYTES = 16;
  private static final long MAX_TIME_MS = 1L << 43; // in the year 2248

  /**
   * Returns what follows a blob's key in the prefix of its chunks, or null for a value that is no head. Applying a log
   * entry depends on this method.
   */
  public static byte[] suffixOfChunks(byte[] bytes, int value, int length) {
    if (length != BYTES || bytes[value] != FORMAT
        || !isHead(Buffer.buffer(Arrays.copyOfRange(bytes, value, value + BYTES)))) {
      return null;
    }
    byte[] suffix = new byte[1 + ID_BYTES];
    System.arraycopy(bytes, value + 1, suffix, 1, ID_BYTES);
    return suffix;
  }

  /** Returns whether a key ends as that of a first chunk does: with a zero byte, an id and the number 0. */
  public static boolean mayBeFirstChunk(byte[] bytes, int key, int length) {
    int number = key + length - Integer.BYTES;
    return length > ID_BYTES + Integer.BYTES && bytes[number - ID_BYTES - 1] == 0
        && (bytes[number] | bytes[number + 1] | bytes[number + 2] | bytes[number + 3]) == 0;
  }

  /**
   * Returns whether a value, which may be null, is a head. In every release an id begins with the writer's time, which
   * is near 0 if its clock was not set, and a chunk has from 1 byte to 64 KiB.
   */
  static boolean isHead(Buffer value) {
    if (value == null || value.length() != BYTES || value.getByte(0) != FORMAT) {
      return false;
    }
    long timeMs = value.getLong(1);
    long length = value.getLong(17);
    long chunks = value.getInt(25);
    return timeMs >= 0 && timeMs < MAX_TIME_MS && chunks >= 0 && length >= chunks && length <= chunks * MAX_CHUNK_BYTES;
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
