package io.borough.impl.http.feed;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;

/**
 * A field of a JSON object whose value is a user's bytes. It is written in slices, so that the text of a long value is
 * never in memory as a whole. The text has no character that any reader takes for the end of a line.
 */
public final class JsonField {
  /** 12 KiB, a multiple of three, so that only the last slice of base64 has padding. */
  private static final int SLICE_BYTES = 12 * 1_024;

  private final Buffer bytes;
  private final Form form;
  private int written;

  private enum Form { BASE64, TEXT, JSON }

  private JsonField(Buffer bytes, Form form) {
    this.bytes = bytes;
    this.form = form;
  }

  /**
   * Appends a comma and a field up to the quote that opens its value.
   *
   * @param base64 whether all bytes are base64. Otherwise they are text, and bytes that are not UTF-8 are base64 in a
   *     field whose name ends in {@code Base64}, so that no two keys have the same text
   */
  static JsonField begin(Buffer json, String name, Buffer bytes, boolean base64) {
    boolean isText = !base64 && isUtf8(bytes);
    json.appendString(",\"" + name + (base64 || isText ? "" : "Base64") + "\":\"");
    return new JsonField(bytes, isText ? Form.TEXT : Form.BASE64);
  }

  /** Appends a comma and a field up to its value, which is valid JSON. */
  static JsonField beginJson(Buffer json, String name, Buffer value) {
    json.appendString(",\"" + name + "\":");
    return new JsonField(value, Form.JSON);
  }

  /** Appends a comma and a whole field; see {@link #begin}. */
  static void append(Buffer json, String name, Buffer bytes, boolean base64) {
    begin(json, name, bytes, base64).appendAll(json);
  }

  int length() {
    return bytes.length();
  }

  /** Appends all remaining slices. */
  void appendAll(Buffer json) {
    boolean complete = false;
    while (!complete) {
      complete = appendSlice(json);
    }
  }

  /** Appends a text as a JSON string. */
  static void appendString(Buffer json, String text) {
    json.appendByte((byte) '"');
    appendEscaped(json, text.getBytes(StandardCharsets.UTF_8), false);
    json.appendByte((byte) '"');
  }

  /** Appends the next slice, and returns whether it was the last, which the closing quote follows. */
  boolean appendSlice(Buffer json) {
    int end = sliceEnd(bytes, written, form != Form.BASE64);
    byte[] slice = bytes.getBytes(written, end);
    if (form != Form.BASE64) {
      appendEscaped(json, slice, form == Form.JSON);
    } else {
      json.appendBytes(Base64.getEncoder().encode(slice));
    }
    written = end;
    if (end < bytes.length()) {
      return false;
    }
    if (form != Form.JSON) {
      json.appendByte((byte) '"');
    }
    return true;
  }

  /** Returns where a slice ends; a slice of text ends between two characters. */
  private static int sliceEnd(Buffer bytes, int from, boolean isText) {
    if (bytes.length() - from <= SLICE_BYTES) {
      return bytes.length();
    }
    int end = from + SLICE_BYTES;
    for (int back = 0; isText && back < 3 && (bytes.getByte(end) & 0xc0) == 0x80; back++) {
      end--;
    }
    return end;
  }

  private static boolean isUtf8(Buffer bytes) {
    int from = 0;
    while (from < bytes.length()) {
      int end = sliceEnd(bytes, from, true);
      if (!ByteBufUtil.isText(Unpooled.wrappedBuffer(bytes.getBytes(from, end)), StandardCharsets.UTF_8)) {
        return false;
      }
      from = end;
    }
    return true;
  }

  /**
   * Escapes what JSON demands, and U+0085, U+2028 and U+2029, at which some libraries split lines.
   *
   * @param isJson whether the bytes are JSON already, whose control characters are white space, and are left out
   */
  private static void appendEscaped(Buffer json, byte[] utf8, boolean isJson) {
    int copied = 0;
    for (int at = 0; at < utf8.length; at++) {
      int first = utf8[at] & 0xff;
      int length = 1;
      int character;
      if (first < ' ' || !isJson && (first == '"' || first == '\\')) {
        character = first;
      } else if (first == 0xc2 && utf8[at + 1] == (byte) 0x85) {
        length = 2;
        character = 0x85;
      } else if (first == 0xe2 && utf8[at + 1] == (byte) 0x80 && (utf8[at + 2] & 0xfe) == 0xa8) {
        length = 3;
        character = 0x2028 + (utf8[at + 2] & 1);
      } else {
        continue;
      }
      json.appendBytes(utf8, copied, at - copied).appendString(isJson && first < ' ' ? "" : escape((char) character));
      copied = at + length;
    }
    json.appendBytes(utf8, copied, utf8.length - copied);
  }

  private static String escape(char character) {
    return switch (character) {
      case '"' -> "\\\"";
      case '\\' -> "\\\\";
      case '\n' -> "\\n";
      default -> "\\u" + HexFormat.of().toHexDigits(character);
    };
  }
}
