package io.borough.impl.http;

import io.borough.error.BoroughException;
import io.borough.impl.async.ForcedClose;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import java.util.List;
import java.util.Map;

/** Answers a request to an application's server with a failure, as the gateway does. */
public final class ErrorResponse {
  /** HTTP/2's code for a stream that breaks off. With the default of Vert.x, curl takes a part for the whole. */
  public static final long INTERNAL_ERROR = 2;

  /** The headers that describe the body that a route had meant to send. */
  private static final List<CharSequence> OF_THE_BODY = List.of(HttpHeaders.CONTENT_ENCODING, HttpHeaders.CONTENT_RANGE,
      HttpHeaders.CONTENT_DISPOSITION, HttpHeaders.TRANSFER_ENCODING, HttpHeaders.ETAG, HttpHeaders.LAST_MODIFIED,
      HttpHeaders.CACHE_CONTROL, HttpHeaders.EXPIRES);

  private ErrorResponse() {}

  /** Sends the status, headers and JSON of a failure. The response must not have begun; its other headers are kept. */
  public static void send(HttpServerResponse response, BoroughException failure) {
    send(response, failure, failure.httpHeaders());
  }

  public static void send(HttpServerResponse response, BoroughException failure, Map<String, String> headers) {
    Buffer body = failure.toJson().toBuffer();
    forgetBody(response);
    headers.forEach(response::putHeader);
    response.setStatusCode(failure.httpStatus())
        .putHeader(HttpHeaders.CONTENT_TYPE, "application/json")
        .putHeader(HttpHeaders.CONTENT_LENGTH, Integer.toString(body.length()))
        .end(body);
  }

  /** Breaks a response off, so that the client sees that it is not whole, and drops what the client has not read. */
  public static void reset(HttpServerRequest request) {
    if (UnframedResponse.isUnderWay(request)) {
      UnframedResponse.breakOff(request);
      return;
    }
    request.response().reset(INTERNAL_ERROR);
    if (request.version() != HttpVersion.HTTP_2) {
      ForcedClose.now(request.connection()); // a plain close would wait for the client to read
    }
  }

  /** Removes the headers of the body that a route had meant to send. */
  public static void forgetBody(HttpServerResponse response) {
    OF_THE_BODY.forEach(response.headers()::remove);
    response.headers().remove(HttpHeaders.CONTENT_LENGTH).remove(HttpHeaders.CONTENT_TYPE);
  }
}
