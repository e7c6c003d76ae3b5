package io.borough.impl.stream;

import io.borough.impl.message.HandlerMessages.StreamDigest;
import io.vertx.core.buffer.Buffer;
import java.security.MessageDigest;

/** Makes the digest of a stream from its chunks. Not thread-safe. */
public final class StreamHasher {
  private final String name;
  private final MessageDigest sha256 = Digests.sha256();
  private long length;
  private boolean ended;

  /** Begins the digest of a payload's stream of this name. */
  public StreamHasher(String name) {
    this.name = name;
  }

  /** Returns the digest of a stream that has these bytes and no more. */
  public static StreamDigest ofWhole(String name, Buffer bytes) {
    StreamHasher hasher = new StreamHasher(name);
    hasher.update(bytes);
    hasher.end();
    return hasher.finish();
  }

  /** Takes the next bytes. */
  public void update(Buffer bytes) {
    Digests.update(sha256, bytes);
    length += bytes.length();
  }

  /** Notes the end of the stream. */
  public void end() {
    ended = true;
  }

  /** Returns the number of bytes so far. */
  public long length() {
    return length;
  }

  /** Returns the digest of the bytes so far. Called once. */
  public StreamDigest finish() {
    return new StreamDigest(name, length, ended, Buffer.buffer(sha256.digest()));
  }
}
