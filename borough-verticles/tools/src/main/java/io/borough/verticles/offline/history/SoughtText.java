package io.borough.verticles.offline.history;

import io.borough.impl.log.Escapes;
import java.util.HexFormat;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A text that is sought in values: as they are stored, as a history prints them, and as their strings of JSON read.
 * A value is not parsed, since the log has no types, and JSON may follow other bytes, as in a shared map.
 */
final class SoughtText {
  /** An escape that {@link Escapes} prints. */
  static final Pattern PRINTED_ESCAPE = Pattern.compile("\\\\(?:[nrt]|u\\p{XDigit}{4})");

  private static final Pattern JSON_ESCAPE = Pattern.compile("\\\\(?:[\"\\\\/bfnrt]|u\\p{XDigit}{4})");
  private static final int MAX_DEPTH = 8; // of JSON within a string of JSON

  private final String text;
  private final String unescaped; // for a text that was copied from JSON which escapes other characters
  private final boolean mayBePrinted;

  SoughtText(String text) {
    this.text = text;
    unescaped = unescape(text);
    mayBePrinted = PRINTED_ESCAPE.matcher(text).find();
  }

  /** Replaces the escapes of JSON by their characters, and leaves any other backslash. */
  static String unescape(String escaped) {
    return escaped.indexOf('\\') < 0 ? escaped : JSON_ESCAPE.matcher(escaped).replaceAll(match -> {
      String escape = match.group();
      return Matcher.quoteReplacement(switch (escape.charAt(1)) {
        case 'u' -> Character.toString(HexFormat.fromHexDigits(escape, 2, escape.length()));
        case '/' -> "/";
        default -> escape.translateEscapes();
      });
    });
  }

  boolean isIn(String value) {
    return isIn(value, 0);
  }

  private boolean isIn(String value, int depth) {
    if (value.contains(text) || mayBePrinted && Escapes.line(value).contains(text)) {
      return true;
    } else if (depth == MAX_DEPTH || value.indexOf('\\') < 0 || value.indexOf('"') < 0) {
      return false;
    }
    StringJoiner whole = new StringJoiner("\"");
    int from = 0;
    while (from <= value.length()) {
      int to = nextQuote(value, from);
      String part = value.substring(from, to);
      if (from > 0 && to < value.length() && part.indexOf('\\') >= 0) { // a string has a quote at either end
        part = unescape(part);
        if (part.contains(unescaped) || isIn(part, depth + 1)) {
          return true;
        }
      }
      whole.add(part);
      from = to + 1;
    }
    return whole.toString().contains(text);
  }

  /** Returns the place of the next quote that is not escaped, or else the value's length. */
  private static int nextQuote(String value, int from) {
    int at = from;
    while (at < value.length() && value.charAt(at) != '"') {
      at += value.charAt(at) == '\\' ? 2 : 1;
    }
    return Math.min(at, value.length());
  }
}
