package io.borough.verticles.cli.data;

import io.borough.impl.client.request.SizeLimits;
import io.borough.impl.log.Escapes;
import io.borough.verticles.cli.shell.CommandException;
import io.borough.verticles.cli.shell.ExitCodes;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/**
 * Writes and reads partitions' names, one a line in UTF-8. A name that a reader could mistake is a JSON string.
 *
 * <p>The reader also takes a JSON object with the field {@code partition}, and skips empty lines and the blanks around
 * a line. One thread; blocks.
 */
final class NameList {
  private static final int MAX_LINE_BYTES = 16_384; // more than the longest name with every character escaped
  private static final Pattern PLAIN = Pattern.compile("(?![-{])[^\\p{C}\\p{Z}\"'\\\\]+");
  private static final String BYTE_ORDER_MARK = Character.toString(0xfeff);

  private final InputStream in;
  private final String source;
  private long lines;

  /** Reads a stream, which the caller closes. The source names it in failures. */
  NameList(InputStream in, String source) {
    this.in = new BufferedInputStream(in);
    this.source = source;
  }

  /** Returns the line of a name, without a line feed. */
  static String lineOf(String name) {
    return PLAIN.matcher(name).matches() ? name : Escapes.line(Json.encode(name));
  }

  /** Returns the next name, or null at the end. Fails with the line's number if a line has no valid name. */
  String next() throws IOException, CommandException {
    try {
      for (String line = readLine(); line != null; line = readLine()) {
        if (!line.isEmpty()) {
          return SizeLimits.name(nameIn(line));
        }
      }
      return null;
    } catch (DecodeException | CharacterCodingException e) {
      throw invalid("it is no UTF-8, or begins as JSON and is none");
    } catch (IllegalArgumentException e) {
      throw invalid(e.getMessage());
    }
  }

  private String nameIn(String line) throws CommandException {
    if (line.startsWith("\"")) {
      return Json.decodeValue(line, String.class);
    } else if (!line.startsWith("{")) {
      if (line.chars().anyMatch(Character::isISOControl)) { // of columns, of line ends by CR alone, or of UTF-16
        throw invalid("it has a control character, such as a tab or a CR; such a name must be a JSON string");
      }
      return line;
    } else if (new JsonObject(line).getValue("partition") instanceof String name) {
      return name;
    }
    throw invalid("the object has no string in the field partition");
  }

  private String readLine() throws IOException, CommandException {
    lines++;
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    int next = in.read();
    for (; next >= 0 && next != '\n'; next = in.read()) {
      if (bytes.size() == MAX_LINE_BYTES) {
        throw invalid("it has more than " + MAX_LINE_BYTES + " bytes");
      }
      bytes.write(next);
    }
    String line = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes.toByteArray())).toString();
    return next < 0 && line.isEmpty() ? null : line.substring(line.startsWith(BYTE_ORDER_MARK) ? 1 : 0).strip();
  }

  private CommandException invalid(String why) {
    return new CommandException(ExitCodes.FAILED, "line " + lines + " of " + source + " names no partition: " + why);
  }
}
