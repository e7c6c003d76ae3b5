package io.borough.verticles.offline.history;

import io.borough.impl.client.export.ExportWriter;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Shows keys and values to people. The log has no types, so the parts of a table's key are told by their form. */
final class ShownBytes {
  private static final int MAX_CHARS = 200;
  private static final int CONTEXT_CHARS = 40;
  private static final Pattern ROW = Pattern.compile("(?s)(:[^/\\x00]+/)(.+)");
  private static final Pattern NUMBERS = Pattern.compile("(?s)((\\x80\\x00|\\x7f\\xff).{6}){1,2}");
  private static final String END_OF_COMPONENT = "\0\0";

  private ShownBytes() {}

  /** Returns the beginning of a text, and the size of anything else. */
  static String value(Buffer value) {
    return value(value, 0);
  }

  /** Returns whether {@link #value(Buffer)} may leave out a part of a text. */
  static boolean isCut(Buffer value) {
    return value.length() > MAX_CHARS;
  }

  /** Returns all of a text, and bytes that are no UTF-8 in Base64. */
  static String whole(Buffer value) {
    String text = value.toString();
    return text.isEmpty() ? value(value) : Buffer.buffer(text).equals(value) ? text
        : "base64:" + Base64.getEncoder().encodeToString(value.getBytes());
  }

  /** Returns a value as {@link #value(Buffer)} does, but from shortly before a late difference from another text. */
  static String value(Buffer value, Buffer other) {
    String text = ExportWriter.textOf(value.getBytes());
    String otherText = ExportWriter.textOf(other.getBytes());
    int same = text == null || otherText == null ? 0
        : Arrays.mismatch(text.codePoints().toArray(), otherText.codePoints().toArray());
    return same <= MAX_CHARS - CONTEXT_CHARS ? value(value) : "..." + value(value, same - CONTEXT_CHARS);
  }

  private static String value(Buffer value, int skippedChars) {
    String text = ExportWriter.textOf(value.getBytes());
    String size = "(" + value.length() + " bytes)";
    if (text == null || text.isEmpty()) {
      return size;
    }
    text = text.substring(text.offsetByCodePoints(0, skippedChars));
    return text.codePointCount(0, text.length()) <= MAX_CHARS ? text
        : text.substring(0, text.offsetByCodePoints(0, MAX_CHARS)) + "... " + size;
  }

  static String key(Buffer key) {
    String bytes = key.toString(StandardCharsets.ISO_8859_1); // a character for each byte
    Matcher row = ROW.matcher(bytes);
    return row.matches() ? plain(row.group(1)) + part(row.group(2)) : plain(bytes);
  }

  private static String part(String bytes) {
    byte[] raw = bytes.getBytes(StandardCharsets.ISO_8859_1);
    ByteBuffer numbers = ByteBuffer.wrap(raw);
    if (isRecord(bytes)) {
      return Stream.of(bytes.substring(0, bytes.length() - END_OF_COMPONENT.length()).split(END_OF_COMPONENT, -1))
          .map(component -> part(component.replace("\0\377", "\0"))).collect(Collectors.joining(", ", "(", ")"));
    } else if (NUMBERS.matcher(bytes).matches()) {
      long first = numbers.getLong() ^ Long.MIN_VALUE;
      return first + (numbers.hasRemaining() ? "s+" + (numbers.getLong() ^ Long.MIN_VALUE) + "ns" : "");
    } else if (raw.length == 2 * Long.BYTES && ExportWriter.textOf(raw) == null) {
      return new UUID(numbers.getLong(), numbers.getLong()).toString();
    }
    return plain(bytes);
  }

  /** Within a record each zero byte is escaped, or ends a component. A number alone begins with an unescaped one. */
  private static boolean isRecord(String bytes) {
    return bytes.endsWith(END_OF_COMPONENT) && !(bytes.startsWith("\200\0") && bytes.charAt(2) != '\377')
        && !(bytes.length() == Long.BYTES && NUMBERS.matcher(bytes).matches())
        && !bytes.replace(END_OF_COMPONENT, "").replace("\0\377", "").contains("\0");
  }

  private static String plain(String bytes) {
    String text = ExportWriter.textOf(bytes.getBytes(StandardCharsets.ISO_8859_1));
    if (text != null) {
      return text.isEmpty() ? "\"\"" : text;
    }
    return bytes.chars().mapToObj(each -> each >= ' ' && each < 0x7f ? Character.toString(each)
        : "\\x" + HexFormat.of().toHexDigits((byte) each)).collect(Collectors.joining());
  }
}
