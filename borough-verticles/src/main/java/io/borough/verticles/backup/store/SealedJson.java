package io.borough.verticles.backup.store;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.impl.stream.Digests;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The form of manifests: a JSON object, a line break, and a last line with the SHA-256 of all bytes before it. Every
 * format keeps that last line and the field {@code format}.
 */
final class SealedJson {
  private static final int LAST_LINE_BYTES = lastLine(new byte[0], 0).length;

  private SealedJson() {}

  static byte[] write(JsonObject json) {
    byte[] text = (json.encodePrettily() + "\n").getBytes(StandardCharsets.UTF_8);
    return Buffer.buffer(text).appendBytes(lastLine(text, text.length)).getBytes();
  }

  private static byte[] lastLine(byte[] text, int length) {
    MessageDigest digest = Digests.sha256();
    digest.update(text, 0, length);
    return ("{\"sha256\":\"" + HexFormat.of().formatHex(digest.digest()) + "\"}\n").getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Checks and reads an object.
   *
   * @param where names the object, for messages
   * @throws BoroughException {@code CORRUPT_DATA}; {@code FORMAT_TOO_NEW}
   */
  static <T> T read(byte[] bytes, int newestFormat, String where, Function<JsonObject, T> reader) {
    int length = bytes.length - LAST_LINE_BYTES;
    if (length < 0 || !Arrays.equals(bytes, length, bytes.length, lastLine(bytes, length), 0, LAST_LINE_BYTES)) {
      throw ErrorCode.CORRUPT_DATA.failure(where + " is damaged: it does not match the checksum in its last line");
    }
    try {
      JsonObject json = new JsonObject(new String(bytes, 0, length, StandardCharsets.UTF_8));
      requireFormat(where, json.getInteger("format"), newestFormat);
      return reader.apply(json);
    } catch (BoroughException e) {
      throw e;
    } catch (RuntimeException e) { // a field is missing, or of another type
      throw ErrorCode.CORRUPT_DATA.failure(where + " cannot be read: " + Failures.messageOf(e), e);
    }
  }

  static void requireFormat(String where, int format, int newest) {
    if (format > newest) {
      throw ErrorCode.FORMAT_TOO_NEW.failure(where + " has format " + format + ", and this version reads those up to "
          + newest);
    }
  }

  static Stream<JsonObject> objects(JsonArray array) {
    return IntStream.range(0, array.size()).mapToObj(array::getJsonObject);
  }
}
