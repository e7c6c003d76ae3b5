package io.borough.web;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.text.EscapingLog;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/** Handlers for the router of an application. Needs vertx-web. */
public final class BoroughWeb {
  private static final EscapingLog LOG = new EscapingLog(BoroughWeb.class);

  /** The headers that describe the body that a route had meant to send. */
  private static final List<CharSequence> OF_THE_BODY = List.of(HttpHeaders.CONTENT_ENCODING, HttpHeaders.CONTENT_RANGE,
      HttpHeaders.CONTENT_DISPOSITION, HttpHeaders.TRANSFER_ENCODING, HttpHeaders.ETAG, HttpHeaders.LAST_MODIFIED,
      HttpHeaders.CACHE_CONTROL, HttpHeaders.EXPIRES);

  private BoroughWeb() {}

  /**
   * Returns a failure handler that answers a {@link BoroughException} as the gateway does: with its {@link
   * BoroughException#httpStatus() status}, its {@link BoroughException#httpHeaders() headers} and its {@link
   * BoroughException#toJson() JSON}. Other headers that the route has set, such as those of CORS, are kept.
   *
   * <pre>{@code
   * router.route().failureHandler(BoroughWeb.failureHandler());
   * }</pre>
   *
   * <p>Every other failure is passed to the next failure handler. When the response has begun, the handler resets it,
   * so that the client does not take a part for the whole.
   *
   * @return a handler that any number of routers may share
   */
  public static Handler<RoutingContext> failureHandler() {
    return BoroughWeb::answer;
  }

  private static void answer(RoutingContext routing) {
    HttpServerResponse response = routing.response();
    if (!(unwrapped(routing.failure()) instanceof BoroughException failure)) {
      routing.next();
      return;
    }
    if (failure.code() == ErrorCode.INTERNAL) {
      LOG.warn("A request failed with an unexpected exception", failure);
    }
    if (response.ended() || response.closed()) {
      return;
    }
    if (response.headWritten()) {
      response.reset();
      return;
    }
    Buffer body = failure.toJson().toBuffer();
    OF_THE_BODY.forEach(response.headers()::remove);
    failure.httpHeaders().forEach(response::putHeader);
    response.setStatusCode(failure.httpStatus())
        .putHeader(HttpHeaders.CONTENT_TYPE, "application/json")
        .putHeader(HttpHeaders.CONTENT_LENGTH, Integer.toString(body.length()))
        .end(body);
  }

  private static Throwable unwrapped(Throwable failure) {
    return failure instanceof CompletionException || failure instanceof ExecutionException
        ? unwrapped(failure.getCause()) : failure;
  }
}
