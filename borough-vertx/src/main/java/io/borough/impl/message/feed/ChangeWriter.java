package io.borough.impl.message.feed;

import io.borough.impl.wire.WireWriter;
import io.vertx.core.buffer.Buffer;

/**
 * Encodes the changes of a {@link FeedMessages.FeedPage}, which take about as many bytes as they do in the log.
 *
 * <p>A page is a sequence of groups. A group has the changes of one partition in one write: the revision (8), the time
 * (8), the partition's name, the length of the changes (4), the changes, and the request's id. A change is its kind (1)
 * and its fields. Texts, keys and values have their length before them (4), which is -1 for none. One thread.
 */
public final class ChangeWriter {
  static final int PUT = 1; // key, value
  static final int PUT_EXPIRING = 2; // key, value, expiry (8)
  static final int DELETE = 3; // key
  static final int EXPIRED = 4; // key
  static final int CLEAR = 5; // first key, key after the last
  static final int DROPPED = 6;

  private final WireWriter wire = new WireWriter(256);
  private int groupAt;
  private int changesAt;

  /** Begins a group. */
  public void begin(long revision, long timeMs, byte[] bytes, int name, int nameLength) {
    groupAt = wire.length();
    wire.int64(revision).int64(timeMs);
    part(bytes, name, nameLength);
    changesAt = wire.int32(0).length();
  }

  /**
   * Adds a put.
   *
   * @param valueLength -1 leaves the value out
   * @param expiresMs 0 when the value does not expire
   */
  public void put(byte[] bytes, int key, int keyLength, int value, int valueLength, long expiresMs) {
    wire.int8(expiresMs == 0 ? PUT : PUT_EXPIRING);
    part(bytes, key, keyLength);
    part(bytes, value, valueLength);
    if (expiresMs != 0) {
      wire.int64(expiresMs);
    }
  }

  /** Adds the deletion of a key, by a write or by its expiry. */
  public void delete(byte[] bytes, int key, int keyLength, boolean expired) {
    wire.int8(expired ? EXPIRED : DELETE);
    part(bytes, key, keyLength);
  }

  /** Adds a clear, whose end may be null. */
  public void clear(Buffer from, Buffer to) {
    wire.int8(CLEAR).bytes(from).nullableBytes(to);
  }

  public void drop() {
    wire.int8(DROPPED);
  }

  /** Ends the group with the request's id, which may be null. A group without changes is left out. */
  public void end(String requestId) {
    if (wire.length() == changesAt) {
      wire.truncate(groupAt);
    } else {
      wire.patchInt32(changesAt - Integer.BYTES, wire.length() - changesAt);
      wire.nullableText(requestId);
    }
  }

  private void part(byte[] bytes, int from, int length) {
    wire.int32(length).raw(bytes, from, Math.max(0, length));
  }

  public int length() {
    return wire.length();
  }

  /** Removes the groups that were added since the page had this length. */
  public void truncate(int length) {
    wire.truncate(length);
  }

  public Buffer toBuffer() {
    return wire.toBuffer();
  }
}
