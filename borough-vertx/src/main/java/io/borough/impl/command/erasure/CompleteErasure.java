package io.borough.impl.command.erasure;

import io.borough.impl.wire.RecordMessage;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * What a shard remembers of a complete erasure. Times are dates of log entries.
 *
 * @param nameHash see {@link #hashOf}
 * @param point the partition's place on the ring
 * @param revision of the write that began it
 * @param lastBackup no backup with a higher number has the erased bytes
 */
public record CompleteErasure(String nameHash, long point, long revision, long timeMs, long completedMs,
    long lastBackup) implements RecordMessage {
  /** The most that one shard keeps. It decides what entries do: another number needs a feature level. */
  public static final int MAX_KEPT = 10_000;

  /** Returns the SHA-256 of a partition's name in UTF-8, as 64 hexadecimal digits. */
  public static String hashOf(String partition) {
    try {
      return HexFormat.of().formatHex(
          MessageDigest.getInstance("SHA-256").digest(partition.getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e); // every JDK has it
    }
  }
}
