package io.borough.impl.client.export;

import io.borough.impl.encoding.BodyCodec;
import io.borough.impl.message.HandlerMessages.PayloadParts;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Writes the lines of an export. They are ASCII, so that a shell which decodes a program's output by some code page
 * changes nothing.
 */
public final class ExportWriter {
  private static final int MAX_TEXT_BYTES = 64 * 1_024; // escapes may triple a text, and Base64 adds a third
  private static final Pattern NEXT_AND_STORED = Pattern.compile(",\"next\":\".*");

  private ExportWriter() {}

  /** Returns a line of an ordinary export, with its line feed. */
  public static byte[] bytesOf(ExportLine line) {
    return bytesOf(line, ExportLine.VERSION);
  }

  /** Returns a line in a version of the format, with its line feed. */
  public static byte[] bytesOf(ExportLine line, int version) {
    Buffer text = Buffer.buffer();
    append(text, line, version);
    return text.getBytes();
  }

  /** Returns a line of an ordinary or an exact export from a node as an ordinary export has it. */
  public static String ordinary(String line) {
    return line.startsWith("{\"type\":\"header\"")
        ? line.replace("\"version\":" + ExportLine.EXACT_VERSION + ",", "\"version\":" + ExportLine.VERSION + ",")
        : NEXT_AND_STORED.matcher(line).replaceFirst("}"); // within a text, each quote is escaped
  }

  /** Appends a line of an ordinary export, with its line feed. */
  public static void append(Buffer out, ExportLine line) {
    append(out, line, ExportLine.VERSION);
  }

  static void append(Buffer out, ExportLine line, int version) {
    switch (line) {
      case ExportLine.Entry entry -> {
        out.appendString("{\"type\":\"entry\"");
        bytes(out, "key", entry.key());
        bytes(out, "value", entry.value());
        time(out, "expires", entry.expiresMs());
      }
      case ExportLine.Anchor anchor -> {
        out.appendString("{\"type\":\"lease\"");
        bytes(out, "key", anchor.key());
        time(out, "expires", anchor.expiresMs());
      }
      case ExportLine.Timer timer -> {
        timer(out.appendString("{\"type\":\"timer\""), timer);
        if (version >= ExportLine.EXACT_VERSION && timer.stored() != null) {
          time(out, "next", timer.nextMs());
          bytes(out, "stored", timer.stored());
        }
      }
      case ExportLine.Task task -> {
        out.appendString("{\"type\":\"task\"");
        text(out, "key", task.key().toString());
        text(out, "id", task.id());
      }
      case ExportLine.Header header -> {
        out.appendString("{\"type\":\"header\"");
        text(out, "format", ExportLine.FORMAT);
        number(out, "version", version);
        text(out, "partition", header.partition());
        number(out, "omittedMessages", header.omittedMessages());
        number(out, "omittedTasks", header.omittedTasks());
      }
      case ExportLine.End end -> number(out.appendString("{\"type\":\"end\""), "count", end.count());
    }
    out.appendString("}\n");
  }

  private static void timer(Buffer out, ExportLine.Timer timer) {
    PayloadParts payload = timer.payload();
    text(out, "id", timer.id());
    time(out, "due", timer.dueMs());
    if (timer.everyMs() != 0) {
      number(out, "everyMs", timer.everyMs());
    }
    if (timer.cron() != null) {
      text(out, "cron", timer.cron().expression());
      text(out, "zone", timer.cron().zone());
    }
    if (payload.kind() != BodyCodec.KIND_NULL) {
      text(out, "kind", ExportLine.BODY_KINDS.get(payload.kind()));
      if (payload.kind() == BodyCodec.KIND_TYPED) {
        text(out, "class", payload.typeName());
      }
      bytes(out, "body", payload.body());
    }
    if (!payload.headers().isEmpty()) {
      out.appendString(payload.headers().stream()
          .map(header -> "[" + quoted(header.name()) + "," + quoted(header.value()) + "]")
          .collect(Collectors.joining(",", ",\"headers\":[", "]")));
    }
  }

  private static void bytes(Buffer out, String name, Buffer value) {
    byte[] bytes = value.getBytes();
    String text = textOf(bytes);
    if (text != null) {
      text(out, name, text);
    } else {
      out.appendString(",\"" + name + "Base64\":\"").appendBytes(Base64.getEncoder().encode(bytes))
          .appendByte((byte) '"');
    }
  }

  /** Returns bytes as the text that they are, or null when they are long, binary or no UTF-8. */
  public static String textOf(byte[] bytes) {
    if (bytes.length > MAX_TEXT_BYTES) {
      return null;
    }
    for (byte each : bytes) {
      if (each >= 0 && each < ' ' && each != '\t' && each != '\n' && each != '\r' || each == 0x7f) {
        return null;
      }
    }
    String text = new String(bytes, StandardCharsets.UTF_8);
    return Arrays.equals(text.getBytes(StandardCharsets.UTF_8), bytes) ? text : null;
  }

  private static void time(Buffer out, String name, long atMs) {
    if (atMs != 0) {
      text(out, name, Instant.ofEpochMilli(atMs).toString());
    }
  }

  private static void number(Buffer out, String name, long value) {
    out.appendString(",\"" + name + "\":" + value);
  }

  private static void text(Buffer out, String name, String value) {
    out.appendString(",\"" + name + "\":" + quoted(value));
  }

  private static String quoted(String text) {
    StringBuilder json = new StringBuilder(text.length() + 2).append('"');
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      switch (c) {
        case '"', '\\' -> json.append('\\').append(c);
        case '\t' -> json.append("\\t");
        case '\n' -> json.append("\\n");
        case '\r' -> json.append("\\r");
        default -> {
          if (c >= ' ' && c < 0x7f) {
            json.append(c);
          } else {
            json.append("\\u").append(HexFormat.of().toHexDigits(c));
          }
        }
      }
    }
    return json.append('"').toString();
  }
}
