package io.borough.impl.http.route;

import io.borough.Borough;
import io.borough.Exchange;
import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.client.request.HandlerTraffic;
import io.borough.impl.codec.BusTypes;
import io.borough.impl.encoding.BodyCodec;
import io.borough.impl.flow.Sources;
import io.borough.impl.message.HandlerMessages.HandlerReply;
import io.borough.impl.payload.JsonLines;
import io.borough.impl.payload.JsonLines.RawLine;
import io.borough.options.RequestOptions;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.streams.ReadStream;

/** The request to a partition's handler that an HTTP request or a WebSocket of an application's server leads to. */
public final class HandlerCall {
  private static final String STREAM = "body";
  private static final String ACTION = "action";

  private final Borough borough;
  private final String partition;
  private final RequestOptions options;
  private final Payload payload = Payload.of(null);
  private Future<Void> exchanged; // null unless the call is an exchange

  /**
   * What a route sends of a reply.
   *
   * @param stream null when the reply has only a body
   * @param body null when it has none
   * @param uploaded completes when the handler lets the route end the request's stream
   */
  public record Reply(MultiMap headers, String contentType, ReadStream<Buffer> stream, Buffer body,
      Future<Void> uploaded) {}

  /** Prepares the call, or throws why the HTTP request is refused. */
  public HandlerCall(Borough borough, NameTemplate partitions, RouteExchange exchange, RequestOptions options) {
    HttpServerRequest request = exchange.request();
    BrowserRules.checkOrigin(request);
    if (request.headers().names().stream().anyMatch(PassedHeaders::isOwn)) {
      throw ErrorCode.INVALID_ARGUMENT.failure("this route takes no header that begins with Borough-: a method of a"
          + " service is named by the route's RequestOptions, or served by BoroughWeb.serviceHandler");
    } else if (request.headers().contains(ACTION)) { // a handler may have actions that are only for the event bus
      throw ErrorCode.INVALID_ARGUMENT.failure("this route takes no header action: a route lets its clients choose"
          + " the action by the path parameter :action");
    }
    this.borough = borough;
    this.partition = partitions.partition(exchange.parameters());
    this.options = options;
    PassedHeaders.copy(request.headers(), payload.headers());
    pass(ACTION, exchange.parameters().get(ACTION));
    options.getHeaders().names().forEach(payload.headers()::remove); // the application's headers win
    exchange.parameters().forEach((name, value) -> pass("Borough-Param-" + name, value));
    pass("Borough-Query", request.query());
    if (options.getHeaders().contains(ServiceActor.METHOD)) {
      pass(BusTypes.OUTSIDE, "true");
    }
  }

  private void pass(String header, String value) {
    if (value != null && value.chars().anyMatch(Character::isISOControl)) {
      throw ErrorCode.INVALID_ARGUMENT.failure("the path or the query has a control character");
    } else if (value != null) {
      payload.headers().set(header, value);
    }
  }

  /** Sends the request. The caller reads or releases the reply's stream. */
  public Future<Reply> send(ReadStream<Buffer> body) {
    return borough.request(partition, payload.stream(STREAM, body), options).map(reply -> {
      reply.streamNames().stream().filter(name -> !name.equals(STREAM)).forEach(name -> Sources.release(
          reply.stream(name), ErrorCode.STREAM_RESET.failure("an HTTP client gets only the stream " + STREAM)));
      Future<Void> uploaded = reply.headers().contains(HandlerReply.KEEPS_READING) ? sent() : Future.succeededFuture();
      return new Reply(reply.headers().remove(HandlerReply.KEEPS_READING), contentTypeOf(reply), reply.stream(STREAM),
          reply.rawBody() == null ? null : BodyCodec.encode(reply.rawBody()).bytes(), uploaded);
    });
  }

  /** Sends lines as the items of an exchange, whose answers are the reply's lines. Otherwise as {@link #send}. */
  public Future<Reply> exchange(ReadStream<Buffer> lines) {
    RequestOptions headed = new RequestOptions(options);
    payload.headers().names().forEach(name -> headed.getHeaders().set(name, payload.headers().getAll(name)));
    Exchange<RawLine, RawLine> exchange = borough.exchange(partition, RawLine.class, RawLine.class, headed);
    exchanged = exchange.writeAll(payload.stream(STREAM, lines).items(STREAM, RawLine.class));
    return Future.succeededFuture(new Reply(MultiMap.caseInsensitiveMultiMap(), JsonLines.CONTENT_TYPE,
        JsonLines.write(exchange, RawLine.class), null, exchanged));
  }

  /** Completes when the handler has read the request's stream to its end, or has answered all items of the exchange. */
  public Future<Void> sent() {
    return exchanged != null ? exchanged : payload.sent(STREAM);
  }

  /** Counts the WebSocket of this call as open until a future completes. */
  public void countSocket(Future<Void> over) {
    HandlerTraffic.of(borough).socket(partition, over);
  }

  /** Counts the failure of this call, which closes its WebSocket. An exchange counts its own. */
  public void countFailure(BoroughException failure) {
    if (exchanged == null) {
      HandlerTraffic.of(borough).clientFailed("A WebSocket", partition, failure);
    }
  }

  /** Counts and logs that the client is refused at a limit. */
  public void refused(String limit, BoroughException failure) {
    HandlerTraffic.of(borough).refused(limit, failure);
  }

  private static String contentTypeOf(Payload reply) {
    String given = reply.headers().get(HttpHeaders.CONTENT_TYPE);
    return given != null ? given : BrowserRules.OCTET_STREAM;
  }
}
