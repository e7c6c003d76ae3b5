package io.borough.verticles.gateway.route;

import io.borough.Payload;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.encoding.BodyCodec;
import io.borough.impl.error.Failures;
import io.borough.impl.http.route.PassedHeaders;
import io.borough.impl.stream.InboundStream;
import io.borough.verticles.gateway.connection.HttpExchange;
import io.borough.verticles.gateway.flow.HeldResponses;
import io.borough.verticles.gateway.flow.RequestBodyStream;
import io.borough.verticles.gateway.flow.StreamedResponse;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.streams.ReadStream;

/**
 * The HTTP response for a handler's reply: its stream "body", or else its body. All other streams are abandoned.
 *
 * <p>Belongs to the event loop.
 */
final class ReplyResponse {
  private static final String OCTET_STREAM = "application/octet-stream";

  private final Context context;
  private final HttpExchange exchange;
  private final HttpServerResponse response;
  private final RequestBodyStream requestBody;
  private final HeldResponses responses;
  private final int emptyStatus; // of a reply without a body

  ReplyResponse(Context context, HttpExchange exchange, RequestBodyStream requestBody, HeldResponses responses,
      int emptyStatus) {
    this.context = context;
    this.exchange = exchange;
    this.response = exchange.response();
    this.requestBody = requestBody;
    this.responses = responses;
    this.emptyStatus = emptyStatus;
  }

  /**
   * Sends a reply.
   *
   * @param uploaded completes when the handler no longer reads the request's body, which ends with the response
   */
  void begin(Payload reply, Future<Void> uploaded) {
    ReadStream<Buffer> body = onlyBodyOf(reply);
    if (body != null) {
      send(reply, body, uploaded);
    } else {
      uploaded.onSuccess(read -> send(reply, null, uploaded)).onFailure(exchange::fail);
    }
  }

  /** Returns a reply's stream "body", or null, and abandons its other streams. */
  static ReadStream<Buffer> onlyBodyOf(Payload reply) {
    reply.streamNames().stream().filter(name -> !name.equals(RequestRoute.STREAM))
        .forEach(name -> abandon(reply.stream(name)));
    return reply.stream(RequestRoute.STREAM);
  }

  private void send(Payload reply, ReadStream<Buffer> body, Future<Void> uploaded) {
    if (!exchange.isOpen()) { // the client has disconnected, or the deadline has passed
      abandon(body);
      return;
    }
    try {
      MultiMap headers = MultiMap.caseInsensitiveMultiMap();
      PassedHeaders.copy(reply.headers(), headers);
      headers.forEach(header -> response.headers().add(header.getKey(), header.getValue()));
      if (body != null) {
        stream(body, uploaded);
      } else {
        whole(reply.rawBody());
      }
    } catch (BoroughException | IllegalArgumentException e) {
      abandon(body);
      exchange.fail(ErrorCode.HANDLER_FAILED.failure("the reply cannot be sent: " + e.getMessage(), e));
    }
  }

  private void whole(Object body) {
    responses.sendReply(exchange, body == null ? emptyStatus : 200, contentType(),
        body == null ? null : BodyCodec.encode(body).bytes());
  }

  private void stream(ReadStream<Buffer> body, Future<Void> uploaded) {
    exchange.setEndless();
    StreamedResponse streamed = new StreamedResponse(context, exchange, body).besides(requestBody);
    exchange.onEnd(() -> {
      requestBody.abandon();
      abandon(body);
      streamed.release();
    });
    response.putHeader(HttpHeaders.CONTENT_TYPE, contentType()).setChunked(true);
    streamed.endAfter(uploaded.recover(ReplyResponse::unlessClosed)).begin(() -> { });
  }

  /** A handler that closes the request's stream has all that it wants of it. */
  private static Future<Void> unlessClosed(Throwable cause) {
    return Failures.messageOf(cause).startsWith(InboundStream.CLOSED) ? Future.succeededFuture()
        : Future.failedFuture(cause);
  }

  private String contentType() {
    String given = response.headers().get(HttpHeaders.CONTENT_TYPE);
    return given == null ? OCTET_STREAM : given;
  }

  /** Stops reading a stream and informs its writer where possible; does nothing for null. */
  private static void abandon(ReadStream<Buffer> stream) {
    if (stream instanceof InboundStream received) {
      received.abandon();
    } else if (stream != null) { // a stream of a handler on this node
      stream.pause().handler(null).exceptionHandler(null);
    }
  }
}
