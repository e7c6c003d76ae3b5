package io.borough.verticles.gateway.syntax;

import io.borough.error.ErrorCode;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.Json;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/** The encoding of keys, bounds and values in queries, lines and JSON. */
public enum ByteEncoding {
  /** Base64: responses use the standard alphabet with padding; requests may use the URL-safe one and omit padding. */
  BASE64 {
    @Override
    public Buffer decode(String name, String text) {
      try { // the decoder accepts missing padding
        return Buffer.buffer(Base64.getDecoder().decode(text.replace('-', '+').replace('_', '/')));
      } catch (IllegalArgumentException e) {
        throw ErrorCode.INVALID_ARGUMENT.failure(name + ": is not base64: " + e.getMessage());
      }
    }

    @Override
    Buffer decodeQuery(String name, String text) {
      return decode(name, text.replace(' ', '+')); // an unescaped plus was decoded as a space
    }

    @Override
    int appendSlice(Buffer json, Buffer bytes, int from) {
      int to = Math.min(bytes.length(), from + SLICE_BYTES);
      json.appendBytes(Base64.getEncoder().encode(bytes.getBytes(from, to)));
      return to;
    }

    @Override
    public long jsonBytes(Buffer bytes) {
      return 2 + (bytes.length() + 2L) / 3 * 4;
    }
  },

  /** UTF-8 text. Responses replace other bytes by U+FFFD; text with lone surrogates is refused. */
  UTF8 {
    @Override
    public Buffer decode(String name, String text) {
      try {
        ByteBuffer bytes = StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(text));
        byte[] exact = new byte[bytes.remaining()];
        bytes.get(exact);
        return Buffer.buffer(exact);
      } catch (CharacterCodingException e) {
        throw ErrorCode.INVALID_ARGUMENT.failure(name + ": has a lone surrogate, which has no UTF-8 form");
      }
    }

    @Override
    Buffer decodeQuery(String name, String text) {
      return decode(name, text);
    }

    @Override
    int appendSlice(Buffer json, Buffer bytes, int from) {
      int to = bytes.length() - from <= SLICE_BYTES ? bytes.length() : startOfCharacter(bytes, from + SLICE_BYTES);
      Buffer quoted = Json.encodeToBuffer(new String(bytes.getBytes(from, to), StandardCharsets.UTF_8));
      json.appendBuffer(quoted, 1, quoted.length() - 2);
      return to;
    }

    /** Returns where the character begins that has a byte at this position; the position when it is part of none. */
    private static int startOfCharacter(Buffer bytes, int at) {
      for (int start = at; start > at - 4; start--) {
        if ((bytes.getByte(start) & 0xc0) != 0x80) {
          return start;
        }
      }
      return at;
    }

    @Override
    public long jsonBytes(Buffer bytes) {
      long most = 2;
      for (int i = 0; i < bytes.length(); i++) {
        byte each = bytes.getByte(i);
        // A byte that is no UTF-8 takes three; a control character, such as zero, six.
        most += each < 0 ? 3 : each < ' ' ? 6 : each == '"' || each == '\\' ? 2 : 1;
      }
      return most;
    }
  };

  /** 12 KiB, a multiple of three, so that only the last slice of base64 has padding. */
  private static final int SLICE_BYTES = 12 * 1_024;

  /**
   * Decodes a text of a JSON body.
   *
   * @param name the name of the text, for the message
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when the text is malformed
   */
  public abstract Buffer decode(String name, String text);

  /** Decodes the unescaped value of a query parameter; otherwise like {@link #decode}. */
  abstract Buffer decodeQuery(String name, String text);

  /** Appends bytes as a JSON string. */
  void appendJson(Buffer json, Buffer bytes) {
    json.appendByte((byte) '"');
    int from = 0;
    while (from < bytes.length()) {
      from = appendSlice(json, bytes, from);
    }
    json.appendByte((byte) '"');
  }

  /**
   * Appends some kibibytes as a part of a JSON string, without quotes.
   *
   * @param from 0, or what the call for the slice before returned
   * @return the position of the next slice
   */
  abstract int appendSlice(Buffer json, Buffer bytes, int from);

  /** Returns the most bytes that {@link #appendJson} appends. */
  public abstract long jsonBytes(Buffer bytes);
}
