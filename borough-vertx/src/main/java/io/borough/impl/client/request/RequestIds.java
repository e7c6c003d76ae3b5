package io.borough.impl.client.request;

import io.borough.impl.stream.Digests;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Pattern;

/** The ids that callers give their requests, and their spellings in the header {@code Idempotency-Key}. */
public final class RequestIds {
  /** The most bytes of an id. */
  static final int MAX_BYTES = 64;

  /** A string of a structured field (RFC 8941, section 3.3.3), with any characters. */
  private static final Pattern QUOTED = Pattern.compile("\"(?:[^\"\\\\]|\\\\[\"\\\\])*+\"");
  private static final Pattern ESCAPE = Pattern.compile("\\\\(.)");

  private RequestIds() {}

  /**
   * Returns the id for an {@code Idempotency-Key}: the key without its quotes or, when that cannot be an id, its
   * SHA-256 in hexadecimal digits. Empty for an empty key.
   */
  public static String ofKey(String key) {
    String bare = bare(key);
    return isValid(bare) ? bare
        : HexFormat.of().formatHex(Digests.sha256().digest(bare.getBytes(StandardCharsets.UTF_8)));
  }

  /** Returns whether a caller may choose an id. */
  static boolean isValid(String id) {
    return id.getBytes(StandardCharsets.UTF_8).length <= MAX_BYTES && id.chars().noneMatch(Character::isISOControl);
  }

  /**
   * Returns the bare form of a quoted id, and the quoted form of a bare one: gateways of earlier releases keep the
   * quotes of a key. Null when that form cannot be an id.
   */
  public static String otherSpelling(String id) {
    String bare = bare(id);
    String other = bare.equals(id) ? '"' + id.replace("\\", "\\\\").replace("\"", "\\\"") + '"' : bare;
    return !other.isEmpty() && isValid(other) ? other : null;
  }

  private static String bare(String key) {
    return QUOTED.matcher(key).matches() ? ESCAPE.matcher(key.substring(1, key.length() - 1)).replaceAll("$1") : key;
  }
}
