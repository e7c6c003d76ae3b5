package io.borough.impl.command;

import io.borough.error.ErrorCode;
import io.borough.impl.topology.PartitionHash;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/**
 * Checks the partition's name in an encoded command. Part of the data format: replicas refuse by this check, so that
 * another rule needs another feature level. Thread: any.
 */
final class EncodedName {
  private EncodedName() {}

  /** Throws {@code NAME_INVALID} when the bytes are too few, too many, or not UTF-8. */
  static void check(byte[] bytes, int from, int length) {
    if (length < 1 || length > PartitionHash.MAX_NAME_BYTES) {
      throw ErrorCode.NAME_INVALID.failure(
          "a partition's name has " + length + " bytes, and not 1 to " + PartitionHash.MAX_NAME_BYTES);
    }
    for (int i = from; i < from + length; i++) {
      if (bytes[i] < 0) {
        checkEncoding(ByteBuffer.wrap(bytes, from, length));
        return;
      }
    }
  }

  private static void checkEncoding(ByteBuffer name) {
    try {
      StandardCharsets.UTF_8.newDecoder().decode(name);
    } catch (CharacterCodingException e) {
      throw ErrorCode.NAME_INVALID.failure("a partition's name is not UTF-8", e);
    }
  }
}
