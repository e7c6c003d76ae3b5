package io.borough.verticles.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Reads the response of a feed line by line, and only when the test asks, so that it can also stall. */
final class FeedClient implements AutoCloseable {
  static final String EVENTS = "Accept: text/event-stream";
  private static final int PATIENCE_MS = 60_000;

  private final HttpURLConnection connection;
  private BufferedReader lines;
  private String lastEventId;

  /** A server-sent event; its id is the last one that the stream has named. */
  record Event(String type, String data, String id) {
    JsonObject json() {
      return new JsonObject(data);
    }
  }

  /** Sends a request and waits for the head of its response. */
  FeedClient(int port, String target, String... headers) throws IOException {
    connection = (HttpURLConnection) URI.create("http://127.0.0.1:" + port + target).toURL()
        .openConnection(Proxy.NO_PROXY);
    connection.setReadTimeout(PATIENCE_MS);
    for (String header : headers) {
      connection.addRequestProperty(header.split(": ", 2)[0], header.split(": ", 2)[1]);
    }
    connection.getResponseCode();
  }

  int status() throws IOException {
    return connection.getResponseCode();
  }

  String header(String name) {
    return connection.getHeaderField(name);
  }

  /** Returns the next line; null at a normal end. */
  String line() throws IOException {
    if (lines == null) {
      lines = new BufferedReader(new InputStreamReader(connection.getInputStream(), StandardCharsets.UTF_8));
    }
    return lines.readLine();
  }

  /** Returns the next line of JSON that is no progress. */
  JsonObject next() throws IOException {
    JsonObject line = new JsonObject(line());
    return line.getString("type").equals("progress") ? next() : line;
  }

  /** Returns the next event, parsed by the rules of HTML. */
  Event event() throws IOException {
    String type = "message";
    List<String> data = new ArrayList<>();
    for (String line = line(); !line.isEmpty() || data.isEmpty(); line = line()) {
      String value = line.substring(line.indexOf(':') + 1).replaceFirst("^ ", "");
      switch (line.split(":", 2)[0]) {
        case "event" -> type = value;
        case "data" -> data.add(value);
        case "id" -> lastEventId = value;
        default -> assertThat(line).isEqualTo("retry: 1000");
      }
    }
    return new Event(type, String.join("\n", data), lastEventId);
  }

  /** Returns the next event that is no progress. */
  Event nextEvent() throws IOException {
    Event event = event();
    return event.type().equals("progress") ? nextEvent() : event;
  }

  @Override
  public void close() {
    connection.disconnect();
  }
}
