package io.borough.verticles.cli.data;

import io.borough.error.ErrorCode;
import io.borough.impl.async.Backoff;
import io.borough.impl.http.feed.FeedResponse;
import io.borough.verticles.cli.http.GatewayResponse;
import io.borough.verticles.cli.shell.CommandException;
import io.borough.verticles.cli.shell.ExitCodes;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The lines of a feed over as many connections as it takes: after a failure that may pass, it asks again with the last
 * cursor. A failure before the first line is final, as that of any other command is. Thread: one reader.
 */
final class FeedLines {
  /** Three heartbeats: a connection whose other end has vanished reports nothing by itself. */
  private static final long MAX_SILENCE_MS = 3 * FeedResponse.HEARTBEAT_MS;
  private static final Backoff RECONNECTS = new Backoff(100, 2_000);

  private final Opener opener;
  private final long reconnectMs;
  private final Consumer<String> warn;
  private BufferedReader lines; // null between connections
  private boolean firstOfConnection;
  private String cursor; // of the last line; null before the first
  private int failures; // since a connection last went beyond its first line
  private long failingSinceNanos;

  /** Sends the request for a feed. */
  interface Opener {
    /** Returns the response to a request with the header {@code Last-Event-ID}, or without it for null. */
    GatewayResponse open(String cursor) throws CommandException;
  }

  /** A line as it was received, and its object. */
  record Line(String text, JsonObject event) {}

  /**
   * Creates a reader, which has no connection yet.
   *
   * @param reconnectMs for how long failures may follow each other
   * @param warn is told when reconnecting begins
   */
  FeedLines(Opener opener, long reconnectMs, Consumer<String> warn) {
    this.opener = opener;
    this.reconnectMs = reconnectMs;
    this.warn = warn;
  }

  /** Waits for the next mark, or for all lines of the next write. The last line has the cursor that follows them. */
  List<Line> next() throws CommandException, InterruptedException {
    while (true) {
      try {
        List<Line> whole = new ArrayList<>(); // after a cut, the write comes again from its first line
        Line line;
        do {
          line = read();
          whole.add(line);
        } while (Boolean.TRUE.equals(line.event().getValue("more")));
        return whole;
      } catch (IOException e) {
        lines = null;
        pauseOrFail(e);
      }
    }
  }

  /** Throws an IOException for a failure that may pass, and a CommandException for one that will not. */
  private Line read() throws IOException, CommandException, InterruptedException {
    if (lines == null) {
      connect();
    }
    String text = lines.readLine();
    if (text == null) {
      throw new IOException("the response has ended");
    }
    JsonObject event = parse(text);
    if ("failure".equals(event.getValue("type"))) {
      if (event.getValue("number") instanceof Integer number && number < 200) { // the request must be changed
        boolean isOfToken = number == ErrorCode.UNAUTHORIZED.number() || number == ErrorCode.FORBIDDEN.number();
        throw new CommandException(ExitCodes.FAILED, GatewayResponse.describe(event) + (isOfToken ? howToGoOn() : ""));
      }
      throw new IOException(GatewayResponse.describe(event));
    }
    if (!(event.getValue("cursor") instanceof String after)) {
      throw notAnEvent(text, null);
    }
    cursor = after;
    failures = firstOfConnection ? failures : 0;
    firstOfConnection = false;
    return new Line(text, event);
  }

  private void connect() throws IOException, CommandException, InterruptedException {
    GatewayResponse response = null;
    try {
      response = opener.open(cursor);
      lines = new BufferedReader(
          new InputStreamReader(response.body().setMaxSilenceMs(MAX_SILENCE_MS), StandardCharsets.UTF_8));
      response.orFail();
      firstOfConnection = true;
    } catch (CommandException e) {
      if (e.getCause() instanceof InterruptedException interrupted) {
        throw interrupted;
      }
      if (response == null || response.status() == 429 || response.status() >= 500 && response.status() != 501) {
        throw new IOException(e.getMessage(), e);
      }
      if (response.status() == 401 || response.status() == 403) {
        throw new CommandException(ExitCodes.FAILED, e.getMessage() + howToGoOn(), e);
      }
      throw e;
    }
  }

  private void pauseOrFail(IOException cause) throws CommandException, InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    if (cursor == null) {
      throw new CommandException(ExitCodes.FAILED, cause.getMessage(), cause);
    }
    if (failures == 0) {
      failingSinceNanos = System.nanoTime();
    }
    long leftMs = reconnectMs - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - failingSinceNanos);
    if (leftMs <= 0) {
      throw new CommandException(ExitCodes.FAILED, cause.getMessage() + howToGoOn(), cause);
    }
    if (failures == 0) {
      warn.accept(cause.getMessage() + "; reconnecting");
    }
    Thread.sleep(Math.min(leftMs, RECONNECTS.delayMs(failures++)));
  }

  /** Returns the end of the message of a failure that leaves the cursor valid. */
  private String howToGoOn() {
    return cursor == null ? "" : "; continue with --after " + cursor;
  }

  private JsonObject parse(String text) throws IOException, CommandException {
    try {
      return GatewayResponse.objectOf(text);
    } catch (DecodeException e) {
      if (text.startsWith("{") && lines.read() < 0) { // a proxy may end its response normally when the gateway dies
        throw new IOException("the response has ended within a line", e);
      }
      throw notAnEvent(text, e);
    }
  }

  static CommandException notAnEvent(String text, Throwable cause) {
    return new CommandException(ExitCodes.FAILED, "a line of the response is not an event of a feed: "
        + (text.length() <= 200 ? text : text.substring(0, 200) + "..."), cause);
  }
}
