package io.borough.impl.http.route;

import io.borough.impl.flow.Sources;
import io.borough.impl.http.feed.FeedFraming;
import io.vertx.core.Future;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.util.List;

/** Streams the body of a request to a partition's handler, and its reply back, both at once. */
public final class StreamRoute {
  /** nginx keeps short parts of a response until its buffer is full, but caches only a response that it may buffer. */
  private static final List<String> BUFFERED_BY =
      List.of(FeedFraming.BUFFERING, "Cache-Control", "Expires", "X-Accel-Expires");

  private StreamRoute() {}

  /** Answers a request. Fails, or throws, with what the exchange has to answer. */
  public static Future<Void> serve(RouteExchange exchange, HandlerCall call) {
    return call.send(exchange.body()).compose(reply -> reply.stream() != null ? stream(exchange, reply)
        : reply.uploaded().compose(read -> whole(exchange.finalResponse(), reply)));
  }

  private static Future<Void> whole(HttpServerResponse response, HandlerCall.Reply reply) {
    putHeaders(response, reply);
    if (reply.body() != null) {
      return response.end(reply.body());
    }
    response.headers().remove(HttpHeaders.CONTENT_TYPE);
    return response.setStatusCode(204).end();
  }

  /** Sends the head of a reply at once, and then its stream. */
  static Future<Void> stream(RouteExchange exchange, HandlerCall.Reply reply) {
    HttpServerRequest request = exchange.request();
    try {
      exchange.sendContinue();
      putHeaders(request.response(), reply);
      if (BUFFERED_BY.stream().noneMatch(request.response().headers()::contains)) {
        request.response().putHeader(FeedFraming.BUFFERING, "no");
      }
      exchange.beginStream();
    } catch (RuntimeException e) { // a header is invalid, or the response has ended
      Sources.release(reply.stream(), e);
      throw e;
    }
    return exchange.stream(reply.stream(), reply.uploaded());
  }

  private static void putHeaders(HttpServerResponse response, HandlerCall.Reply reply) {
    PassedHeaders.copy(reply.headers(), response.headers());
    BrowserRules.confine(response.putHeader(HttpHeaders.CONTENT_TYPE, reply.contentType()), reply.contentType());
  }
}
