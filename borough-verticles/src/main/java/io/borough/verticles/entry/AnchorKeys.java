package io.borough.verticles.entry;

import io.vertx.core.buffer.Buffer;

/**
 * The keys that anchors may have. The expiry of an anchor removes every key that begins with its key, so a key without
 * a time to live may expire too, and this class tells which keys never do.
 *
 * <p>An anchor belongs to a blob. Its key is the blob's key, a zero byte, and 15 or 16 bytes of the blob's id, which
 * begins with a time in milliseconds and therefore with two zero bytes. Leaders refuse any other anchor. Thread: any.
 */
public final class AnchorKeys {
  private static final int ZEROS = 3;
  private static final int SUFFIX_BYTES = 16; // the least that an anchor's key has behind the blob's key

  private AnchorKeys() {}

  /** Returns whether an anchor may have this key, or a prefix of it. */
  public static boolean mayBeAnchored(Buffer key) {
    int zeros = 0;
    for (int i = 0; i < key.length() - SUFFIX_BYTES + ZEROS; i++) {
      zeros = key.getByte(i) == 0 ? zeros + 1 : 0;
      if (zeros == ZEROS) {
        return true;
      }
    }
    return false;
  }
}
