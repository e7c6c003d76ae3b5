package io.borough.verticles.gateway.syntax;

import io.borough.Entry;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;

/**
 * Writes entries as JSON objects with the selected fields.
 *
 * <p>Without {@code JsonObject}, because a scan writes one object for each entry.
 */
public record EntryJson(ByteEncoding encoding, boolean keys, boolean values) {
  private static final byte[] KEY = ascii("\"key\":");
  private static final byte[] VALUE = ascii("\"value\":");
  private static final byte[] REVISION = ascii("\"revision\":");
  private static final byte[] EXPIRES = ascii(",\"expires\":\"");

  /** Appends the object of an entry. */
  void append(Buffer json, Entry entry) {
    appendBeforeValue(json, entry);
    int from = 0;
    while (values && from < entry.value().length()) {
      from = encoding.appendSlice(json, entry.value(), from);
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
    json.appendBytes(REVISION).appendBytes(ascii(Long.toString(entry.revision())));
    if (entry.expiresAt() != null) {
      json.appendBytes(EXPIRES).appendBytes(ascii(entry.expiresAt().toString())).appendByte((byte) '"');
    }
    json.appendByte((byte) '}');
  }

  /** Appends the object of an entry and a line feed. */
  public void appendLine(Buffer json, Entry entry) {
    append(json, entry);
    json.appendByte((byte) '\n');
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
