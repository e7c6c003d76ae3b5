package io.borough.verticles.storage.format;

import io.borough.error.ErrorCode;
import io.borough.impl.wire.WireFormatException;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.borough.verticles.storage.format.KeyLayout.Expiring;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The one pointer to several stored replies that a log entry writes and that expire together; since feature level 13.
 *
 * <pre>
 * 14 | int64 when they are forgotten | int64 revision of the first -> 01 | int32 count | (int32 length | stored key)*
 * </pre>
 *
 * <p>The key is shorter than that of any pointer to a single reply, and no revision is given twice. Thread: any.
 */
public final class SharedPointer {
  /** The most replies of one pointer, which an expiry or a sweep takes as a whole. Part of feature level 13. */
  public static final int MAX_REPLIES = 64;
  /** The most bytes of each of these replies, because a sweep may read them all. Part of feature level 13. */
  public static final int MAX_REPLY_BYTES = 16 * 1_024;

  private static final int KEY_BYTES = 1 + 2 * Long.BYTES;
  private static final int VERSION = 1;

  private SharedPointer() {}

  /** Returns the key of the pointer to replies, the first of which has a revision. */
  public static byte[] key(long expiresMs, long revision) {
    return ByteBuffer.allocate(KEY_BYTES).put(Expiring.REPLIES.pointersFrom(expiresMs)).putLong(revision).array();
  }

  /** Returns whether a stored key is that of a shared pointer. */
  public static boolean isKey(byte[] key) {
    return key.length == KEY_BYTES && key[0] == KeySpace.REPLY_POINTER.id();
  }

  /** Returns the value of a pointer to the replies with these stored keys. */
  public static byte[] value(List<byte[]> replies) {
    WireWriter wire = new WireWriter().int8(VERSION).int32(replies.size());
    replies.forEach(wire::bytes);
    return wire.toBytes();
  }

  /**
   * Returns the stored keys of a pointer's replies.
   *
   * @throws io.borough.error.StorageException {@code CORRUPT_DATA} when the value cannot be read
   */
  public static List<byte[]> replies(byte[] value) {
    try {
      WireReader wire = new WireReader(value);
      wire.version(VERSION);
      List<byte[]> keys = new ArrayList<>();
      for (int left = wire.int32(); left > 0; left--) {
        keys.add(wire.bytes());
      }
      return keys;
    } catch (WireFormatException e) {
      throw ErrorCode.CORRUPT_DATA.failure("a pointer to stored replies is unreadable: " + e.getMessage(), e);
    }
  }
}
