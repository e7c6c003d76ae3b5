package io.borough.verticles.cli.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.borough.error.ErrorCode;
import io.borough.verticles.cli.shell.CommandException;
import io.borough.verticles.cli.shell.ExitCodes;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpClosedException;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.json.jackson.JacksonCodec;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A response of the gateway. Its body is received while it is read.
 *
 * @param status the HTTP status
 * @param headers the HTTP headers
 * @param body can be read once; a read fails when the connection breaks before the end of the body
 */
public record GatewayResponse(int status, MultiMap headers, BodyStream body) {
  /** 16 MiB: far more than any JSON response that is read as a whole. */
  private static final int MAX_WHOLE_BYTES = 16 * 1024 * 1024;
  /** The largest value has more characters in base64 than Jackson reads by default. */
  private static final JsonFactory LINES = JsonFactory.builder()
      .streamReadConstraints(StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE).build()).build();

  private static final String REVISION = "Borough-Revision";

  public boolean isFailure() {
    return status >= 400 || status >= 300 && headers.contains("Location"); // only a proxy redirects
  }

  /** Returns this response, or throws its error code and message when it is a failure. */
  public GatewayResponse orFail() throws IOException, CommandException {
    if (!isFailure()) {
      return this;
    }
    String text = text();
    if (decoded(text) instanceof JsonObject failure && failure.getValue("code") instanceof String code) {
      throw new CommandException(
          ErrorCode.NOT_FOUND.name().equals(code) ? ExitCodes.ABSENT : ExitCodes.FAILED,
          describe(failure));
    }
    throw new CommandException(ExitCodes.FAILED, "HTTP status " + status + ": " + text); // for example from a proxy
  }

  /** Returns the JSON of a failure as a line for the user. */
  public static String describe(JsonObject failure) {
    return failure.getValue("code") + " (" + failure.getValue("number") + "): " + failure.getValue("message");
  }

  /** Reads the whole body. */
  public byte[] bytes() throws IOException, CommandException {
    byte[] bytes = body.readNBytes(MAX_WHOLE_BYTES + 1);
    if (bytes.length > MAX_WHOLE_BYTES) {
      throw new CommandException(ExitCodes.FAILED, "the response has more than " + MAX_WHOLE_BYTES + " bytes");
    }
    return bytes;
  }

  String text() throws IOException, CommandException {
    return new String(bytes(), UTF_8);
  }

  public JsonObject object() throws IOException, CommandException {
    return decoded(text()) instanceof JsonObject object ? object : unexpected("a JSON object");
  }

  public JsonArray array() throws IOException, CommandException {
    return decoded(text()) instanceof JsonArray array ? array : unexpected("a JSON array");
  }

  /** Returns the revision of a write. */
  public long revision() throws CommandException {
    return number(headers.get(REVISION), REVISION);
  }

  /** Returns the revision of the value that was read, with which its tag begins. */
  public long entityTag() throws CommandException {
    String tag = headers.get("ETag");
    return number(tag == null ? null : tag.replace("\"", "").replaceFirst("(?<=[0-9])-.*", ""), "ETag");
  }

  /**
   * Parses a line of a scan or a feed.
   *
   * @throws DecodeException when the line is not a JSON object
   */
  public static JsonObject objectOf(String line) {
    try {
      if (JacksonCodec.fromParser(LINES.createParser(line), Object.class) instanceof JsonObject object) {
        return object;
      }
      throw new DecodeException("the line is not a JSON object");
    } catch (IOException e) {
      throw new UncheckedIOException(e); // a text in memory can always be read
    }
  }

  /** Returns the JSON value of a text, or the text itself when it is not JSON. */
  private static Object decoded(String text) {
    try {
      return Json.decodeValue(text);
    } catch (DecodeException e) { // the callers check the type
      return text;
    }
  }

  private static <T> T unexpected(String wanted) throws CommandException {
    throw new CommandException(ExitCodes.FAILED, "the response is not " + wanted + ": is this a Borough gateway?");
  }

  private static long number(String text, String header) throws CommandException {
    try {
      return Long.parseLong(String.valueOf(text));
    } catch (NumberFormatException e) {
      throw new CommandException(ExitCodes.FAILED, "the response has no " + header + ": is this a Borough gateway?", e);
    }
  }

  /**
   * A response's body for a thread that may block. It requests a few buffers at a time, so that the sender stops when
   * the reader stops.
   *
   * <p>Thread: one reader; the event loop of the response fills the queue.
   */
  public static final class BodyStream extends InputStream {
    private static final int BUFFERS_AHEAD = 8;
    private static final Object END = new Object();

    private final HttpClientResponse source;
    private final BlockingQueue<Object> received = new LinkedBlockingQueue<>(); // at most BUFFERS_AHEAD and one end
    private Buffer current = Buffer.buffer();
    private int position;
    private long maxSilenceMs = Long.MAX_VALUE;
    private Object end; // END or a Throwable, once the reader has reached it

    /** Takes over a stream; called on the stream's context before the stream delivers anything. */
    BodyStream(HttpClientResponse source) {
      this.source = source;
      source.pause();
      source.exceptionHandler(received::add);
      source.endHandler(ended -> received.add(END));
      source.handler(received::add);
      source.fetch(BUFFERS_AHEAD);
    }

    /** Makes a read fail, and ends the request, when nothing arrives for that long. */
    public BodyStream setMaxSilenceMs(long newMaxSilenceMs) {
      maxSilenceMs = newMaxSilenceMs;
      return this;
    }

    @Override
    public int read() throws IOException {
      return hasBytes() ? current.getByte(position++) & 0xff : -1;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      if (length == 0) {
        return 0;
      }
      if (!hasBytes()) {
        return -1;
      }
      int count = Math.min(length, current.length() - position);
      current.getBytes(position, position + count, target, offset);
      position += count;
      return count;
    }

    /** Returns how many bytes can be read without blocking; at 0 the reader flushes its output. */
    @Override
    public int available() {
      if (position == current.length() && received.peek() instanceof Buffer) {
        take(received.remove());
      }
      return current.length() - position;
    }

    private boolean hasBytes() throws IOException {
      while (position == current.length()) {
        if (end == null) {
          try {
            Object next = received.poll(maxSilenceMs, TimeUnit.MILLISECONDS);
            if (next == null) {
              source.request().reset(); // frees the connection
              throw new IOException("nothing was received for " + maxSilenceMs + " ms");
            }
            take(next);
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while reading the response", e);
          }
        } else if (end == END) {
          return false;
        } else {
          Throwable cause = (Throwable) end;
          throw new IOException("the response is incomplete: "
              + (cause instanceof HttpClosedException ? "the connection was closed" : cause), cause);
        }
      }
      return true;
    }

    private void take(Object next) {
      if (next instanceof Buffer buffer) {
        current = buffer;
        position = 0;
        source.fetch(1);
      } else {
        end = next;
      }
    }
  }
}
