package io.borough.impl.text;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads and decodes the files that users write, in UTF-8, UTF-16 or UTF-32, with or without a byte order mark. */
public final class TextFiles {
  /** Stands in a decoded text for bytes that are not of the file's encoding. */
  public static final char UNDECODABLE = '\ufffd';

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

  /** Returns a file's text without byte order marks; files that were joined have one at the start of a line. */
  public static String decode(byte[] content) {
    return new String(content, charsetOf(content)).replaceAll("(?m)^\ufeff", "");
  }

  /** Returns the encoding by the byte order mark, or else by the zero bytes of a first character that is ASCII. */
  public static Charset charsetOf(byte[] content) {
    int first = byteAt(content, 0);
    int second = byteAt(content, 1);
    if (first == 0 && second == 0) {
      return Charset.forName("UTF-32BE");
    } else if (first == 0 || first == 0xfe && second == 0xff) {
      return UTF_16BE;
    } else if (second == 0 || first == 0xff && second == 0xfe) {
      return byteAt(content, 2) == 0 && byteAt(content, 3) == 0 ? Charset.forName("UTF-32LE") : UTF_16LE;
    }
    return UTF_8;
  }

  private static int byteAt(byte[] content, int index) {
    return index < content.length ? content[index] & 0xff : -1;
  }
}
