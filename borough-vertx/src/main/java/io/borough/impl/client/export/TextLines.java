package io.borough.impl.client.export;

import io.borough.impl.file.TextFiles;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;

/**
 * Splits bytes that arrive in parts into lines of text. The encodings are those of {@link TextFiles}. A
 * line ends with LF, CRLF or CR. Bytes are decoded only when their line is asked for.
 */
final class TextLines {
  private static final int STEP = 8 * 1_024;
  private static final int MIN_PIECE_CHARS = 256;
  private static final int MARK_BYTES = 2;

  private final int maxLineChars;
  private final Queue<Buffer> parts = new ArrayDeque<>();
  private final ByteBuffer bytes = ByteBuffer.allocate(STEP);
  private final CharBuffer chars = CharBuffer.allocate(STEP).flip();
  private final List<String> begun = new ArrayList<>(); // a builder that grows would hold the line three times
  private int partAt; // in the first part
  private CharsetDecoder decoder; // null until the encoding is known
  private int begunChars;
  private boolean afterReturn;
  private boolean ended;
  private long finished; // lines
  private long number;

  TextLines(int maxLineChars) {
    this.maxLineChars = maxLineChars;
  }

  /** Takes the next bytes, and keeps them without a copy until their lines are read. */
  void add(Buffer part) {
    parts.add(part);
  }

  /** Notes that no more bytes come. */
  void end() {
    ended = true;
  }

  /** Returns whether {@link #end} was called. */
  boolean isEnded() {
    return ended;
  }

  /** Returns the number of the line that {@link #next} has begun, returned or refused last, from 1. */
  long number() {
    return number;
  }

  /**
   * Returns the next line without its line end and byte order mark, or null when all bytes so far are used up.
   *
   * @throws IllegalArgumentException when the line is too long, or not of the encoding
   */
  String next() {
    while (chars.hasRemaining() || decode()) {
      char[] array = chars.array();
      int from = chars.position() + (afterReturn && array[chars.position()] == '\n' ? 1 : 0);
      int to = from;
      while (to < chars.limit() && array[to] != '\n' && array[to] != '\r') {
        to++;
      }
      if (to > from) {
        number = finished + 1;
        append(new String(array, from, to - from));
      }
      if (begunChars > maxLineChars) {
        throw refused("it has more than " + maxLineChars + " characters");
      }
      boolean complete = to < chars.limit();
      afterReturn = complete && array[to] == '\r';
      chars.position(complete ? to + 1 : to);
      if (complete) {
        return takeLine();
      }
    }
    return ended && begunChars > 0 ? takeLine() : null;
  }

  /** Joins short pieces, so that a line which arrives byte by byte takes no more memory than another. */
  private void append(String piece) {
    int last = begun.size() - 1;
    begun.add(last >= 0 && begun.get(last).length() < MIN_PIECE_CHARS ? begun.remove(last) + piece : piece);
    begunChars += piece.length();
  }

  private String takeLine() {
    String line = String.join("", begun);
    if (finished == 0 && line.indexOf(0) >= 0) {
      throw refused(TextFiles.HAS_ZEROS);
    }
    begun.clear();
    begunChars = 0;
    number = ++finished;
    return line.startsWith("\ufeff") ? line.substring(1) : line;
  }

  /** Decodes further characters, and returns whether there are any. */
  private boolean decode() {
    while (bytes.hasRemaining() && !parts.isEmpty()) {
      Buffer part = parts.peek();
      int count = Math.min(bytes.remaining(), part.length() - partAt);
      bytes.put(part.getBytes(partAt, partAt + count));
      partAt += count;
      if (partAt == part.length()) {
        parts.remove();
        partAt = 0;
      }
    }
    if (decoder == null) {
      if (bytes.position() < MARK_BYTES && !ended) {
        return false;
      }
      decoder = TextFiles.charsetOf(Arrays.copyOf(bytes.array(), bytes.position())).newDecoder();
    }
    CoderResult result = decoder.decode(bytes.flip(), chars.clear(), ended && parts.isEmpty());
    bytes.compact();
    if (!chars.flip().hasRemaining() && result.isError()) { // the lines before the error come first
      throw refused("it is not " + decoder.charset() + " text");
    }
    return chars.hasRemaining();
  }

  private IllegalArgumentException refused(String why) {
    number = finished + 1;
    return new IllegalArgumentException(why);
  }
}
