package io.borough.impl.http.feed;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The two forms of a feed's response. Both are a sequence of events, each with a type, the fields of a JSON object and
 * a cursor. The cursor comes last, so that a client never has the cursor of an event that was cut.
 */
public enum FeedFraming {
  /**
   * Server-sent events.
   *
   * @see <a href="https://html.spec.whatwg.org/multipage/server-sent-events.html">HTML, server-sent events</a>
   */
  EVENTS("text/event-stream") {
    @Override
    void begin(Buffer out, String type, boolean hasFields) {
      out.appendString(type.equals(WRITE) ? "data: {" : "event: " + type + "\ndata: {");
    }

    @Override
    void end(Buffer out, String cursor) {
      out.appendString(cursor == null ? "}\n\n" : "}\nid: " + cursor + "\n\n");
    }
  },

  /** A line of JSON for each event. */
  LINES("application/x-ndjson") {
    @Override
    void begin(Buffer out, String type, boolean hasFields) {
      out.appendString("{\"type\":\"" + type + (hasFields ? "\"," : "\""));
    }

    @Override
    void end(Buffer out, String cursor) {
      out.appendString(cursor == null ? "}\n" : ",\"cursor\":\"" + cursor + "\"}\n");
    }
  };

  /** The type of a write; as a server-sent event it has the default type, {@code message}. */
  static final String WRITE = "write";
  /** Without this header, nginx collects a response's events in its buffer. */
  public static final String BUFFERING = "X-Accel-Buffering";
  private static final Pattern QUALITY = Pattern.compile(";\\s*q=([01](\\.[0-9]{0,3})?)", Pattern.CASE_INSENSITIVE);

  private final String contentType;

  FeedFraming(String contentType) {
    this.contentType = contentType;
  }

  /** Returns events when the headers {@code Accept} name their type and do not prefer lines; otherwise lines. */
  static FeedFraming of(List<String> accept) {
    double events = EVENTS.qualityIn(accept);
    return events > 0 && events >= LINES.qualityIn(accept) ? EVENTS : LINES;
  }

  /** Returns whether the headers {@code Accept} name this form, whatever else they prefer. */
  public boolean isNamedIn(List<String> accept) {
    return qualityIn(accept) > 0;
  }

  private double qualityIn(List<String> accept) {
    for (String range : String.join(",", accept).split(",")) {
      if (range.split(";", 2)[0].strip().equalsIgnoreCase(contentType)) {
        Matcher quality = QUALITY.matcher(range);
        return quality.find() ? Double.parseDouble(quality.group(1)) : 1;
      }
    }
    return 0;
  }

  /** Sets the head of a response, and appends what comes before the first event. */
  public void putHead(HttpServerResponse response, Buffer out) {
    response.putHeader(HttpHeaders.CONTENT_TYPE, contentType)
        .putHeader(HttpHeaders.CACHE_CONTROL, "no-cache")
        .putHeader(BUFFERING, "no")
        .setChunked(true);
    if (this == EVENTS) {
      out.appendString("retry: 1000\n"); // browsers wait for three to five seconds by default
    }
  }

  /** Appends a whole event without a cursor. */
  public void append(Buffer out, String type, JsonObject fields) {
    Buffer object = fields.toBuffer();
    begin(out, type, !fields.isEmpty());
    out.appendBuffer(object, 1, object.length() - 2); // without its braces
    end(out, null);
  }

  /** Appends an event up to its first field. */
  abstract void begin(Buffer out, String type, boolean hasFields);

  /**
   * Appends an event from behind its last field on.
   *
   * @param cursor null for none
   */
  abstract void end(Buffer out, String cursor);
}
