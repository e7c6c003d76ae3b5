package io.borough.cluster.impl;

import io.borough.error.ErrorCode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * The names of a namespace's partitions, which are part of the stored format: {@code .shared/NAMESPACE/KIND/NAME}. A
 * name of more than 256 bytes, or one that UTF-8 cannot hold, gives {@code .shared/NAMESPACE/KIND#HASH}, with the
 * SHA-256 of its UTF-16BE code units in hexadecimal.
 *
 * <p>{@code OwnPartitions} of the node lists each KIND, so that no pattern of an application reaches it by accident.
 *
 * @param namespace as the options have checked it
 */
public record PartitionNames(String namespace) {
  private static final int MAX_PLAIN_BYTES = 256;

  /**
   * Returns the partition of one thing.
   *
   * @param kind a word in lower case, such as {@code map}, {@code counter} or {@code lock}
   * @param name any text that a user has chosen; null is {@code INVALID_ARGUMENT}
   * @return a partition's name that no other kind and name have
   */
  public String of(String kind, String name) {
    if (name == null) {
      throw ErrorCode.INVALID_ARGUMENT.failure("the name of a " + kind + " is null");
    }
    byte[] utf8 = name.getBytes(StandardCharsets.UTF_8);
    if (utf8.length <= MAX_PLAIN_BYTES && new String(utf8, StandardCharsets.UTF_8).equals(name)) {
      return of(kind) + "/" + name;
    }
    ByteBuffer units = ByteBuffer.allocate(2 * name.length());
    units.asCharBuffer().put(name);
    return of(kind) + "#" + HexFormat.of().formatHex(Sha256.of(units.array()));
  }

  /**
   * Returns the partition of something that a namespace has only once.
   *
   * @param kind a word in lower case, such as {@code members}
   * @return {@code .shared/NAMESPACE/KIND}
   */
  public String of(String kind) {
    return ".shared/" + namespace + "/" + kind;
  }
}
