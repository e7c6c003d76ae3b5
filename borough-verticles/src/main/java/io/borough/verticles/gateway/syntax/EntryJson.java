package io.borough.verticles.gateway.syntax;

import io.borough.Entry;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.Json;
import java.nio.charset.StandardCharsets;

/**
 * Writes entries as JSON objects with the selected fields.
 *
 * <p>Without {@code JsonObject}, because a scan writes one object for each entry.
 *
 * @param window the part of each value that is written, followed by the value's size; null for whole values
 */
public record EntryJson(ByteEncoding encoding, boolean keys, boolean values, ValueWindow window) {
  private static final byte[] KEY = ascii("\"key\":");
  private static final byte[] VALUE = ascii("\"value\":");
  private static final byte[] SIZE = ascii("\"size\":");
  private static final byte[] REVISION = ascii("\"revision\":");
  private static final byte[] EXPIRES = ascii(",\"expires\":\"");

  /** Writes whole values. */
  public EntryJson(ByteEncoding encoding, boolean keys, boolean values) {
    this(encoding, keys, values, null);
  }

  /** Appends the object of an entry. */
  void append(Buffer json, Entry entry) {
    appendBeforeValue(json, entry);
    Buffer value = window == null ? entry.value() : window.of(entry.value());
    int from = 0;
    while (values && from < value.length()) {
      from = encoding.appendSlice(json, value, from);
    }
    appendAfterValue(json, entry);
  }

  /** Appends the object of an entry up to the quote that opens its value. */
  void appendBeforeValue(Buffer json, Entry entry) {
    json.appendByte((byte) '{');
    if (keys) {
      json.appendBytes(KEY);
      encoding.appendJson(json, entry.key());
      json.appendByte((byte) ',');
    }
    if (values) {
      json.appendBytes(VALUE).appendByte((byte) '"');
    }
  }

  /** Appends the object of an entry from the quote that closes its value on. */
  void appendAfterValue(Buffer json, Entry entry) {
    if (values) {
      json.appendByte((byte) '"').appendByte((byte) ',');
    }
    if (window != null) {
      json.appendBytes(SIZE).appendBytes(ascii(Integer.toString(entry.value().length()))).appendByte((byte) ',');
    }
    json.appendBytes(REVISION).appendBytes(ascii(Long.toString(entry.revision())));
    if (entry.expiresAt() != null) {
      json.appendBytes(EXPIRES).appendBytes(ascii(entry.expiresAt().toString())).appendByte((byte) '"');
    }
    json.appendByte((byte) '}');
  }

  /** Appends the object of an entry, with the text of its decoded key unless that is null, and a line feed. */
  public void appendLine(Buffer json, Entry entry, String rowKey) {
    append(json, entry);
    if (rowKey != null) {
      json.setString(json.length() - 1, ",\"rowKey\":" + Json.encode(rowKey) + "}"); // in place of the closing brace
    }
    json.appendByte((byte) '\n');
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  /**
   * The part of each value that a scan sends.
   *
   * @param offset the position of its first byte
   * @param bytes the most bytes that it has
   */
  public record ValueWindow(long offset, long bytes) {
    /** Returns the part of a value, without copying it; empty when the value ends before the offset. */
    Buffer of(Buffer value) {
      int from = (int) Math.min(offset, value.length());
      return value.slice(from, from + (int) Math.min(bytes, value.length() - from));
    }
  }
}
