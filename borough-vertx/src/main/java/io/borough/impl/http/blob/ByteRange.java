package io.borough.impl.http.blob;

import io.borough.info.BlobInfo;
import io.vertx.core.MultiMap;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The bytes that a request asks for.
 *
 * @param length 0 when the request cannot be satisfied
 * @see <a href="https://www.rfc-editor.org/rfc/rfc9110#section-14">RFC 9110, section 14</a>
 */
record ByteRange(long offset, long length) {
  static final ByteRange UNSATISFIABLE = new ByteRange(0, 0);

  private static final String UNIT = "bytes=";
  private static final Pattern BOUNDS = Pattern.compile("([0-9]+)-([0-9]*)|-([0-9]+)");

  /**
   * Returns the range of a GET, or null for the whole blob. That is also the answer to an {@code If-Range} of another
   * blob, to a malformed header, and to several ranges.
   */
  static ByteRange of(MultiMap headers, BlobInfo blob, String tag) {
    String header = String.join(",", headers.getAll("Range"));
    if (!header.regionMatches(true, 0, UNIT, 0, UNIT.length())
        || !headers.getAll("If-Range").stream().allMatch(tag::equals)) {
      return null;
    }
    List<ByteRange> asked = Arrays.stream(header.substring(UNIT.length()).split(",")).filter(text -> !text.isBlank())
        .map(text -> parse(text.strip(), blob.length())).toList();
    if (asked.isEmpty() || asked.stream().anyMatch(Objects::isNull)) {
      return null;
    }
    List<ByteRange> within = asked.stream().filter(range -> range.length > 0).toList();
    return within.isEmpty() ? UNSATISFIABLE : within.size() == 1 ? within.get(0) : null;
  }

  private static ByteRange parse(String text, long total) {
    Matcher bounds = BOUNDS.matcher(text);
    if (!bounds.matches()) {
      return null;
    }
    if (bounds.group(3) != null) {
      long suffix = number(bounds.group(3));
      return total == 0 && suffix > 0 ? null // satisfiable, but Content-Range cannot name an empty range
          : new ByteRange(Math.max(0, total - suffix), Math.min(suffix, total));
    }
    long first = number(bounds.group(1));
    long last = bounds.group(2).isEmpty() ? Long.MAX_VALUE : number(bounds.group(2));
    return last < first ? null
        : first >= total ? UNSATISFIABLE : new ByteRange(first, Math.min(last, total - 1) - first + 1);
  }

  private static long number(String digits) {
    try {
      return Long.parseLong(digits);
    } catch (NumberFormatException e) {
      return Long.MAX_VALUE; // beyond the end of any blob
    }
  }
}
