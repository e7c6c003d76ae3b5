package io.borough.verticles.cli.data;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.borough.impl.log.Escapes;
import io.borough.verticles.cli.http.GatewayClient;
import io.borough.verticles.cli.http.GatewayRequest;
import io.borough.verticles.cli.http.GatewayResponse;
import io.borough.verticles.cli.http.PartitionCommand;
import io.borough.verticles.cli.http.RequestUri;
import io.borough.verticles.cli.shell.CommandException;
import io.borough.verticles.cli.shell.ExitCodes;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.util.StringJoiner;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Reads a range of keys in order. */
@Command(name = "scan", description = {
  "Reads a snapshot of a partition in key order and prints a line for each entry: the key, a tab and the value.",
  "Control characters and backslashes are escaped as \\\\, \\t, \\n, \\r and \\uXXXX.",
  "With -o json a line is {\"key\",\"value\",\"revision\"}. Exit code 0 means that the range is complete."
})
public final class ScanCommand extends PartitionCommand {
  @Mixin
  private RangeFlags range;

  @Option(names = "--prefix", paramLabel = "BYTES", description = "Only keys with this prefix.")
  private String prefix;

  @Option(names = "--reverse", description = "In descending order.")
  private boolean reverse;

  @Option(names = "--limit", paramLabel = "COUNT", description = "The maximum number of entries.")
  private Long limit;

  @Option(names = "--keys-only", description = "Omits values.")
  private boolean keysOnly;

  @Option(names = "--values-only", description = "Omits keys.")
  private boolean valuesOnly;

  @Option(names = "--encoding", paramLabel = "utf8|base64", description = {
    "The encoding of keys and values; utf8 by default."
  })
  private TextEncoding encoding = TextEncoding.UTF8;

  @Override
  protected int run(GatewayClient gateway) throws IOException, CommandException {
    RequestUri uri = range.addTo(partition().segment("entries".getBytes(US_ASCII)))
        .parameter("prefix", prefix)
        .parameter("reverse", reverse ? true : null)
        .parameter("limit", isLimited() ? Long.valueOf(limit + 1) : limit) // one more tells whether the list is cut
        .parameter("values", keysOnly ? false : null)
        .parameter("keys", valuesOnly ? false : null)
        .parameter("encoding", encoding.parameter());
    InputStream lines = send(gateway, GatewayRequest.get(withTimeout(uri))).orFail().body();
    if (json() && !isLimited()) {
      copy(lines);
    } else {
      printLines(lines);
    }
    return ExitCodes.DONE;
  }

  private boolean isLimited() {
    return limit != null && limit >= 0 && limit < Long.MAX_VALUE;
  }

  private void printLines(InputStream source) throws IOException, CommandException {
    BufferedReader lines = new BufferedReader(new InputStreamReader(source, UTF_8));
    long left = isLimited() ? limit : Long.MAX_VALUE;
    try (OutputStream out = stdout()) { // flushes the entries received before a failure, which are valid
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (--left >= 0) {
          out.write((json() ? line + "\n" : text(line)).getBytes(UTF_8));
        }
        if (!lines.ready()) { // nothing more can be read without blocking
          out.flush();
        }
      }
    }
    if (left < 0) {
      warnCut("scan", "more entries follow than --limit " + limit);
    }
  }

  private static String text(String line) throws CommandException {
    StringJoiner fields = new StringJoiner("\t", "", "\n");
    try {
      JsonObject entry = GatewayResponse.objectOf(line);
      for (String field : new String[] {"key", "value"}) {
        if (entry.containsKey(field)) {
          fields.add(escaped(entry.getString(field)));
        }
      }
    } catch (DecodeException | ClassCastException e) {
      throw new CommandException(ExitCodes.FAILED, "a line of the response is not an entry: " + line, e);
    }
    return fields.toString();
  }

  /** Returns a text as a field of a line, from which a program can restore the text. */
  static String escaped(String text) {
    StringBuilder line = new StringBuilder(text.length());
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (Character.isISOControl(c)) {
        line.append(Escapes.of(c));
      } else if (c == '\\') {
        line.append("\\\\");
      } else {
        line.append(c);
      }
    }
    return line.toString();
  }
}
