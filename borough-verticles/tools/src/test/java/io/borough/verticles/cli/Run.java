package io.borough.verticles.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.borough.verticles.cli.shell.Console;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.HashMap;
import java.util.Map;

/** What a command left behind that ran in this process. */
public record Run(int exitCode, byte[] bytes, String err) {
  public static Run of(String... arguments) {
    return new Builder().run(arguments);
  }

  public static Builder with() {
    return new Builder();
  }

  /** Begins a command to a real node, with a deadline that a busy machine meets. */
  public static Builder patient() {
    return with().variable("BOROUGH_TIMEOUT_MS", "60000");
  }

  public String out() {
    return new String(bytes, UTF_8);
  }

  /** What a command runs with. */
  public static final class Builder {
    private final Map<String, String> environment = new HashMap<>();
    private InputStream in = InputStream.nullInputStream();
    private boolean terminal;

    public Builder terminal() {
      terminal = true;
      return this;
    }

    public Builder stdin(byte[] bytes) {
      return stdin(new ByteArrayInputStream(bytes));
    }

    public Builder stdin(InputStream stream) {
      in = stream;
      return this;
    }

    public Builder variable(String name, String value) {
      environment.put(name, value);
      return this;
    }

    public Run run(String... arguments) {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      ByteArrayOutputStream err = new ByteArrayOutputStream();
      int exitCode = BoroughCommand.run(console(out, err), arguments);
      return new Run(exitCode, out.toByteArray(), err.toString(UTF_8));
    }

    public Console console(OutputStream out, OutputStream err) {
      return new Console(in, out, new PrintStream(err, true, UTF_8), environment, terminal, terminal);
    }
  }
}
