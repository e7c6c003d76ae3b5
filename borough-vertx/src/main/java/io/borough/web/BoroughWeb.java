package io.borough.web;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.http.ErrorResponse;
import io.borough.impl.text.EscapingLog;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.RoutingContext;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/** Handlers for the router of an application. Needs vertx-web. */
public final class BoroughWeb {
  private static final EscapingLog LOG = new EscapingLog(BoroughWeb.class);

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
    if (failure.code() == ErrorCode.INTERNAL || failure.code() == ErrorCode.UNREADABLE_REPLY) {
      LOG.warn("A request failed with an unexpected exception", failure);
    }
    if (response.ended() || response.closed()) {
      return;
    }
    if (response.headWritten()) {
      response.reset();
      return;
    }
    ErrorResponse.send(response, failure);
  }

  private static Throwable unwrapped(Throwable failure) {
    return failure instanceof CompletionException || failure instanceof ExecutionException
        ? unwrapped(failure.getCause()) : failure;
  }
}
