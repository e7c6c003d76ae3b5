package io.borough.impl.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.borough.error.ErrorCode;
import java.util.Arrays;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Refuses the paths that the router decodes with a loss, so that two paths never give one name. */
public final class PathEncoding {
  private static final Pattern ESCAPE = Pattern.compile("%(\\p{XDigit}{2})");

  private PathEncoding() {}

  /**
   * Throws {@code NAME_INVALID} when a path's parameters may not be what its client has sent.
   *
   * @param path not decoded
   * @param parameters as the router has decoded them
   */
  public static void requireUtf8(String path, Map<String, String> parameters) {
    if (!parameters.values().stream().allMatch(PathEncoding::isAscii)
        && !Arrays.stream(path.split("/")).allMatch(PathEncoding::decodesWithoutLoss)) {
      throw ErrorCode.NAME_INVALID.failure("the path is not percent-encoded UTF-8");
    }
  }

  /** The router replaces what is not UTF-8, and garbles the bytes beyond ASCII that precede the first escape. */
  private static boolean decodesWithoutLoss(String segment) {
    int first = segment.indexOf('%');
    if (first < 0) {
      return true;
    }
    byte[] bytes = ESCAPE.matcher(segment)
        .replaceAll(escape -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(escape.group(1), 16))))
        .getBytes(ISO_8859_1);
    return isAscii(segment.substring(0, first)) && Arrays.equals(bytes, new String(bytes, UTF_8).getBytes(UTF_8));
  }

  private static boolean isAscii(String text) {
    return text.chars().allMatch(c -> c < 0x80);
  }
}
