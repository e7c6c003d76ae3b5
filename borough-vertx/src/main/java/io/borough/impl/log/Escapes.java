package io.borough.impl.log;

import java.util.HexFormat;

/**
 * Escapes the characters by which a text could add a line to a log, act on a terminal, or be displayed in another
 * order: control characters, line and paragraph separators, and Unicode's bidirectional controls.
 *
 * <p>The escapes are those of JSON, so a line of JSON keeps its value. A backslash is not escaped, so a text that is
 * escaped twice is the same as one that is escaped once.
 */
public final class Escapes {
  private static final int MAX_LOGGED_CHARS = 16_384;
  private static final int KEPT_CODE_POINTS = 1_000; // at each end; also with escapes they are not cut again

  private Escapes() {}

  /** Returns a text for a log: as one {@link #line}, and {@link #cut}. */
  public static String logged(String text) {
    return line(cut(text));
  }

  /** Returns a very long text without its middle, and any other text, or null, as it is. */
  public static String cut(String text) {
    if (text == null || text.length() <= MAX_LOGGED_CHARS) {
      return text;
    }
    int from = text.offsetByCodePoints(0, KEPT_CODE_POINTS);
    int to = text.offsetByCodePoints(text.length(), -KEPT_CODE_POINTS);
    return text.substring(0, from) + " [" + (to - from) + " characters omitted] " + text.substring(to);
  }

  /** Returns a text as one line; the same object when nothing needs an escape, and null for null. */
  public static String line(String text) {
    return except("", text);
  }

  /** Returns a text like {@link #line}, but leaves the characters of {@code kept} as they are. */
  public static String except(String kept, String text) {
    if (text == null) {
      return null;
    }
    StringBuilder escaped = new StringBuilder();
    int copied = 0;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (needsEscape(c) && kept.indexOf(c) < 0) {
        escaped.append(text, copied, i).append(of(c));
        copied = i + 1;
      }
    }
    return copied == 0 ? text : escaped.append(text, copied, text.length()).toString();
  }

  /** Returns the escape of a character. */
  public static String of(char c) {
    return switch (c) {
      case '\t' -> "\\t";
      case '\n' -> "\\n";
      case '\r' -> "\\r";
      default -> "\\u" + HexFormat.of().toHexDigits(c);
    };
  }

  private static boolean needsEscape(char c) {
    return Character.isISOControl(c)
        || c == 0x061c || c == 0x200e || c == 0x200f // marks of direction
        || c >= 0x2028 && c <= 0x202e // the two separators, then embeddings and overrides
        || c >= 0x2066 && c <= 0x2069; // isolates
  }
}
