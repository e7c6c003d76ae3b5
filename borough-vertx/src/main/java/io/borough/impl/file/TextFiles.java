package io.borough.impl.file;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Reads the files that users write. Their text is UTF-8, or UTF-16 with a byte order mark. A file that is one JSON
 * value needs no decoding, because Jackson reads its bytes.
 */
public final class TextFiles {
  /** The reason for which a text with the character U+0000 is refused. */
  public static final String HAS_ZEROS = "it has zero bytes: save the file in UTF-8, or in UTF-16 with a byte order "
      + "mark";

  /** 4 MiB: many times the largest bundle of certificates, and little of any heap. */
  public static final int MAX_BYTES = 4 << 20;

  private TextFiles() {}

  /** Reads a file of settings, tokens or certificates, and refuses one above {@link #MAX_BYTES}. Blocks on the disk. */
  public static byte[] read(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) { // a pipe or a device has no size to ask for
      byte[] content = in.readNBytes(MAX_BYTES + 1);
      if (content.length > MAX_BYTES) {
        throw new IOException("it is longer than " + MAX_BYTES + " bytes");
      }
      return content;
    }
  }

  /**
   * Returns a file's text without byte order marks.
   *
   * @throws IllegalArgumentException when the bytes are not of their encoding. The message has the line's number and
   *     none of the content
   */
  public static String decode(byte[] content) {
    Charset charset = charsetOf(content);
    CharBuffer text = CharBuffer.allocate(content.length);
    boolean malformed = charset.newDecoder().decode(ByteBuffer.wrap(content), text, true).isError();
    String decoded = text.flip().toString();
    if (decoded.indexOf(0) >= 0) {
      throw new IllegalArgumentException(HAS_ZEROS);
    } else if (malformed) {
      throw new IllegalArgumentException("line " + (decoded + "?").lines().count() + " is not " + charset
          + ": save the file in UTF-8");
    }
    return withoutMarks(decoded);
  }

  /** Returns the text of a file in which only ASCII has a meaning, so that its comments may have any bytes. */
  public static String decodeAscii(byte[] content) {
    return withoutMarks(new String(content, charsetOf(content)));
  }

  /** Files that were joined have a byte order mark at the start of a line. */
  private static String withoutMarks(String text) {
    return text.replaceAll("(?m)^\ufeff", "");
  }

  /** Returns the UTF-16 that a byte order mark names, or else UTF-8. */
  public static Charset charsetOf(byte[] content) {
    return switch (content.length < 2 ? 0 : ByteBuffer.wrap(content).getChar()) {
      case 0xfeff -> UTF_16BE;
      case 0xfffe -> UTF_16LE;
      default -> UTF_8;
    };
  }
}
