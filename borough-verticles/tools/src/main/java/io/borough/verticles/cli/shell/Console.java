package io.borough.verticles.cli.shell;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.borough.impl.log.EscapedFailure;
import io.borough.impl.log.Escapes;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.Map;

/**
 * The streams and the environment of a command: those of the process, or those of a test.
 *
 * @param in stdin
 * @param out stdout, which carries only the command's output
 * @param err stderr, for failures and logs
 * @param environment the environment variables
 * @param terminal whether stdout is a terminal
 * @param errTerminal whether stderr is one
 */
public record Console(InputStream in, OutputStream out, PrintStream err, Map<String, String> environment,
    boolean terminal, boolean errTerminal) {
  /** An environment variable: with any value, failures are printed with their stack traces. */
  static final String DEBUG = "BOROUGH_DEBUG";

  /** The environment variable with the token that commands send. */
  public static final String TOKEN_VARIABLE = "BOROUGH_TOKEN";

  /**
   * Makes a console whose stdout and stderr are both terminals, or neither. Every release has this constructor, so the
   * nodes of the upgrade's tests call it.
   */
  public Console(InputStream in, OutputStream out, PrintStream err, Map<String, String> environment, boolean terminal) {
    this(in, out, err, environment, terminal, terminal);
  }

  /** Returns a stream to stdout, escaped for a terminal and unchanged otherwise. Closing it leaves stdout open. */
  public OutputStream output() {
    return terminal ? new TerminalOutput(out) : new BufferedOutputStream(out) {
      @Override
      public void close() throws IOException {
        flush();
      }
    };
  }

  /** Writes a text to stdout. */
  public void print(String text) throws IOException {
    try (OutputStream output = output()) {
      output.write(text.getBytes(UTF_8));
    }
  }

  /** Writes a warning to stderr as one escaped line. */
  public void warn(String command, String message) {
    err.println(command + ": warning: " + Escapes.line(message));
  }

  /** Writes a failure to stderr as one escaped line; line breaks in its message become spaces. */
  public void failed(String command, Throwable failure) {
    String message = failure.getMessage() == null ? failure.toString() : failure.getMessage();
    err.println(command + ": " + Escapes.line(message.strip().replaceAll("\\s*\\R\\s*", " ")));
    if (environment.get(DEBUG) != null) {
      EscapedFailure.of(failure).printStackTrace(err);
    }
  }
}
