package io.borough.verticles.backup.store;

import io.borough.impl.stream.Digests;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * What a target knows of an erasure, so that nothing that reads its backups brings the partition back.
 *
 * @param point of the partition on the ring
 * @param nameHash see {@link #hashOf}
 * @param revision of the erasing write; what the partition had before it is erased
 * @param lastAttempt no backup or log backup of a higher number has the erased bytes; or {@link #PURGING}
 */
public record ErasureRecord(long point, String nameHash, long revision, long timeMs, long lastAttempt) {
  /** The value of {@code lastAttempt} while replicas still have the bytes, so that any backup may copy them. */
  public static final long PURGING = Long.MAX_VALUE;

  /** Returns the SHA-256 of a partition's name in UTF-8, in hexadecimal digits. */
  public static String hashOf(String partition) {
    return HexFormat.of().formatHex(Digests.sha256().digest(partition.getBytes(StandardCharsets.UTF_8)));
  }
}
