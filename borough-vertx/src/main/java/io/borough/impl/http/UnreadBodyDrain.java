package io.borough.impl.http;

import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import java.util.function.BooleanSupplier;

/**
 * Reads and discards the rest of a request's body after the response was sent.
 *
 * <p>Closing a socket with unread bytes resets the connection, and the client may then lose the response. The
 * connection is closed after the bounds below, or at the end of the body if the response has {@code Connection: close}.
 * With HTTP/2 only the request's own stream ends.
 */
public final class UnreadBodyDrain {
  /** 64 KiB: often received already, and cheaper to read than a new connection. */
  private static final long SMALL_BYTES = 64L * 1_024;

  public static final long MAX_BYTES = 16L * 1_024 * 1_024;
  private static final long MAX_MS = 3_000;

  /** HTTP/2's code for a stream whose request the server need not read to its end. */
  private static final long NO_ERROR = 0;

  private final Vertx vertx;
  private final HttpServerRequest request;
  private final BooleanSupplier unwritten;
  private final boolean closeAtEnd;
  private long bytes;
  private long timer = -1; // no timer: the ids of Vert.x begin at 0

  private UnreadBodyDrain(Vertx vertx, HttpServerRequest request, BooleanSupplier unwritten) {
    this.vertx = vertx;
    this.request = request;
    this.unwritten = unwritten;
    this.closeAtEnd = request.response().headers().contains(HttpHeaders.CONNECTION, HttpHeaders.CLOSE, true);
  }

  /** Returns the content length of a request, or -1 when it has none. */
  public static long declaredLength(HttpServerRequest request) {
    String length = request.getHeader(HttpHeaders.CONTENT_LENGTH);
    try {
      return length == null ? -1 : Long.parseLong(length);
    } catch (NumberFormatException e) {
      return Long.MAX_VALUE; // the server has refused non-numbers, so the number is too large
    }
  }

  /** Returns whether a client expects {@code 100 Continue}, and its version of HTTP has it. */
  public static boolean expectsContinue(HttpServerRequest request) {
    return request.version() != HttpVersion.HTTP_1_0
        && request.headers().contains(HttpHeaders.EXPECT, HttpHeaders.CONTINUE, true);
  }

  /** Returns whether a part of the request's body was not read. */
  public static boolean isUnread(HttpServerRequest request) {
    if (request.isEnded() || request.version() == HttpVersion.HTTP_2) {
      return !request.isEnded();
    }
    String length = request.getHeader(HttpHeaders.CONTENT_LENGTH);
    return length != null ? !length.equals("0") : request.headers().contains(HttpHeaders.TRANSFER_ENCODING);
  }

  /**
   * Returns whether the connection must close after the response: much of the body is unread, or the client waits for
   * {@code 100 Continue} and could send its next request instead of the body.
   */
  public static boolean requiresClose(HttpServerRequest request) {
    if (request.version() == HttpVersion.HTTP_2 || !isUnread(request)) {
      return false;
    }
    long length = declaredLength(request);
    return length < 0 || length > SMALL_BYTES || request.headers().contains(HttpHeaders.EXPECT);
  }

  /**
   * Discards the rest of a request's body, if there is any.
   *
   * @param unwritten returns whether a part of a streamed response still waits for the client, which a reset drops
   */
  public static void start(Vertx vertx, HttpServerRequest request, BooleanSupplier unwritten) {
    start(vertx, request, MAX_MS, unwritten);
  }

  public static void start(Vertx vertx, HttpServerRequest request, long maxMs, BooleanSupplier unwritten) {
    if (isUnread(request)) {
      new UnreadBodyDrain(vertx, request, unwritten).begin(maxMs);
    }
  }

  private void begin(long maxMs) {
    timer = vertx.setTimer(maxMs, timeout -> breakOff());
    request.handler(this::count).exceptionHandler(closed -> vertx.cancelTimer(timer)).endHandler(ended -> end());
    request.resume();
  }

  private void count(Buffer chunk) {
    bytes += chunk.length();
    if (bytes > MAX_BYTES) {
      vertx.cancelTimer(timer);
      breakOff();
    }
  }

  private void breakOff() {
    if (request.version() == HttpVersion.HTTP_2) {
      request.response().reset(unwritten.getAsBoolean() ? ErrorResponse.INTERNAL_ERROR : NO_ERROR);
    } else {
      request.connection().close();
    }
  }

  private void end() {
    vertx.cancelTimer(timer);
    if (closeAtEnd) {
      request.connection().close();
    }
  }
}
