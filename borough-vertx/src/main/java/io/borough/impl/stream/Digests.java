package io.borough.impl.stream;

import io.borough.impl.wire.NettyBuffers;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Message digests of buffers. Uses an internal interface of Vert.x, because the public one copies the bytes. */
public final class Digests {
  private Digests() {}

  /** Returns a new digest by an algorithm that every JDK has. */
  public static MessageDigest of(String algorithm) {
    try {
      return MessageDigest.getInstance(algorithm);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this Java has no " + algorithm, e);
    }
  }

  /** Returns a new SHA-256. */
  public static MessageDigest sha256() {
    return of("SHA-256");
  }

  /** Adds the bytes of a buffer to a digest. */
  public static void update(MessageDigest digest, Buffer bytes) {
    for (ByteBuffer part : NettyBuffers.view(bytes).nioBuffers()) {
      digest.update(part);
    }
  }
}
