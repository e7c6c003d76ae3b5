package io.borough.verticles.cli.http;

import io.borough.options.RequestOptions;
import io.borough.verticles.cli.shell.CommandException;
import io.borough.verticles.cli.shell.Console;
import io.borough.verticles.cli.shell.ExitCodes;
import io.borough.verticles.cli.shell.FlagValues;
import io.borough.verticles.cli.shell.Output;
import io.borough.verticles.cli.shell.TextTable;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** Base class of the commands that send requests to a node. */
@Command(
    mixinStandardHelpOptions = true,
    footerHeading = "%nExit codes:%n",
    footer = {
      "  0  done", "  1  the key, node, shard or dead letter does not exist",
      "  2  failed; one line on stderr gives the reason"
    })
public abstract class ClientCommand implements Callable<Integer> {
  private static final String URL_VARIABLE = "BOROUGH_URL";
  private static final int CHUNK_BYTES = 64 * 1024;

  @ParentCommand
  private Supplier<Console> borough;

  @Mixin
  private GatewayAccess access;

  @Option(names = "--url", paramLabel = "http[s]://HOST:PORT", description = {
    "The gateway of any node of the cluster; by default the environment variable " + URL_VARIABLE + "."
  })
  private String url;

  @Option(names = {"-o", "--output"}, paramLabel = "json|text", description = "The output format; text by default.")
  private Output output = Output.TEXT;

  @Option(names = "--timeout-ms", paramLabel = "MS", converter = FlagValues.Millis.class,
      description = "The deadline of the request, in milliseconds or with a unit, such as 30s; 5000 by default.")
  private Long timeoutMs;

  @Override
  public final Integer call() throws IOException, CommandException {
    if (timeoutMs != null && (timeoutMs < 1 || timeoutMs > RequestOptions.MAX_TIMEOUT_MS)) {
      throw new CommandException(ExitCodes.FAILED,
          "--timeout-ms: " + timeoutMs + " is not within 1 to " + RequestOptions.MAX_TIMEOUT_MS);
    }
    Console console = console();
    if (runWithoutNode()) {
      return ExitCodes.DONE;
    } else if (url == null) {
      throw new CommandException(ExitCodes.FAILED, "--url is missing: give http://host:port of any node's gateway");
    }
    GatewayClient.Address address = GatewayClient.Address.parse(url);
    try (GatewayClient gateway =
        new GatewayClient(address, access.clientOptions(address), access.token(console))) {
      return run(gateway);
    }
  }

  /** Does the command's work and returns true if its flags ask for no node. */
  protected boolean runWithoutNode() throws IOException, CommandException {
    return false;
  }

  protected final boolean hasUrl() {
    return url != null;
  }

  /** Sends the command's requests, prints the result and returns the exit code. */
  protected abstract int run(GatewayClient gateway) throws IOException, CommandException;

  /** Sends a request and returns its response, which may be a failure. */
  public final GatewayResponse send(GatewayClient gateway, GatewayRequest request) throws CommandException {
    return gateway.send(request, timeoutMs());
  }

  /** Returns the deadline of each request. */
  public final long timeoutMs() {
    return timeoutMs == null ? defaultTimeoutMs() : timeoutMs;
  }

  /** Returns the deadline that the command's route has without {@code --timeout-ms}. */
  protected long defaultTimeoutMs() {
    return RequestOptions.DEFAULT_TIMEOUT_MS;
  }

  /** Adds the parameter {@code timeoutMs} when {@code --timeout-ms} is given. */
  public final RequestUri withTimeout(RequestUri uri) {
    return uri.parameter("timeoutMs", timeoutMs);
  }

  protected final boolean json() {
    return output == Output.JSON;
  }

  /** Says on stderr that the output has ended at the limit. */
  protected final void warnCut(String command, String message) {
    console().warn("borough " + command, message);
  }

  public final Console console() {
    return borough.get();
  }

  protected final InputStream stdin() {
    return console().in();
  }

  /** Returns a stream to stdout, which the caller closes. */
  protected final OutputStream stdout() {
    return console().output();
  }

  protected final void print(String text) throws IOException {
    console().print(text);
  }

  /** Prints an object as JSON, or its text form, as {@code --output} says. */
  protected final void print(JsonObject object, String text) throws IOException {
    print((json() ? object.encode() : text) + "\n");
  }

  /** Prints an array as JSON, or as a table, as {@code --output} says. */
  protected final void print(JsonArray array, TextTable table) throws IOException {
    print((json() ? array.encode() : table) + "\n");
  }

  /** Prints bytes as they are received and flushes each buffer. */
  protected final void copy(InputStream body) throws IOException {
    byte[] chunk = new byte[CHUNK_BYTES];
    try (OutputStream out = stdout()) {
      for (int count = body.read(chunk); count >= 0; count = body.read(chunk)) {
        out.write(chunk, 0, count);
        out.flush();
      }
    }
  }
}
