package io.borough.verticles.cli.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.borough.verticles.gateway.syntax.IntendedPath;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Builds a path and its query from raw bytes.
 *
 * <p>Escapes every byte except letters, digits, {@code -}, {@code _} and {@code ~}. The dot is escaped as well, because
 * proxies resolve dot segments and a key may be {@code ..}.
 */
public final class RequestUri {
  private static final String PLAIN = "-_~";

  private final StringBuilder uri = new StringBuilder();
  private final List<byte[]> segments = new ArrayList<>();
  private boolean query;

  /** Returns a path of segments that need no escaping, such as {@code /ring}. */
  public static RequestUri of(String path) {
    RequestUri made = new RequestUri();
    for (String segment : path.substring(1).split("/")) {
      made.segment(segment.getBytes(UTF_8));
    }
    return made;
  }

  public static RequestUri ofPartition(String partition) {
    return of("/partitions").segment(partition.getBytes(UTF_8));
  }

  public RequestUri segment(byte[] bytes) {
    segments.add(bytes);
    uri.append('/');
    escape(bytes);
    return this;
  }

  /** Adds a query parameter unless its value is null. */
  public RequestUri parameter(String name, Object value) {
    if (value != null) {
      uri.append(query ? '&' : '?').append(name).append('=');
      query = true;
      escape(value.toString().getBytes(UTF_8));
    }
    return this;
  }

  String intendedPath() {
    return IntendedPath.of(segments);
  }

  boolean hasSegmentWith(Pattern part) {
    return segments.stream().map(bytes -> new String(bytes, UTF_8)).anyMatch(part.asPredicate());
  }

  @Override
  public String toString() {
    return uri.toString();
  }

  private void escape(byte[] bytes) {
    for (byte b : bytes) {
      if (b >= '0' && b <= '9' || b >= 'A' && b <= 'Z' || b >= 'a' && b <= 'z' || PLAIN.indexOf(b) >= 0) {
        uri.append((char) b);
      } else {
        uri.append('%').append(Character.toUpperCase(Character.forDigit(b >> 4 & 0xf, 16)))
            .append(Character.toUpperCase(Character.forDigit(b & 0xf, 16)));
      }
    }
  }
}
