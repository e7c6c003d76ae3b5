package io.borough.cluster.impl;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** The hash that stands for a name or key that is too long to be stored as one. */
public final class Sha256 {
  private Sha256() {}

  /** Returns the 32 bytes of the hash. */
  public static byte[] of(byte[] bytes) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(bytes);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JVM has SHA-256", e);
    }
  }
}
