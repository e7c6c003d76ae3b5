package io.borough.verticles.gateway.route;

import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Contexts;
import io.borough.impl.client.request.RequestIds;
import io.borough.impl.codec.BusTypes;
import io.borough.impl.http.UnreadBodyDrain;
import io.borough.impl.http.route.PassedHeaders;
import io.borough.impl.intercept.TraceHeaders;
import io.borough.impl.message.HandlerMessages.HandlerReply;
import io.borough.impl.service.ActorCalls;
import io.borough.options.RequestOptions;
import io.borough.verticles.gateway.connection.HttpExchange;
import io.borough.verticles.gateway.flow.BodyReader;
import io.borough.verticles.gateway.flow.HeldBody;
import io.borough.verticles.gateway.flow.HeldResponses;
import io.borough.verticles.gateway.flow.RequestBodyStream;
import io.borough.verticles.gateway.syntax.BodyDigests;
import io.borough.verticles.gateway.syntax.ContentKind;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Passes requests to the handlers of partitions, with the HTTP body as a stream.
 *
 * <p>JSON and text of up to 1 MiB, or {@code maxBatchBytes} if that is less, are read first, because they become the
 * payload's body as well. So are other bodies of that size, if a turn answers them or they have a digest. A request
 * whose body was read completely can be sent again after a failover. Other bodies are streamed and are never in memory
 * as a whole. The deadline ends with the head of the reply; streams may continue after it.
 */
public final class RequestRoute {
  static final String STREAM = "body";

  static final String REQUEST_ID = "Idempotency-Key";

  static final String READ = "Borough-Read";

  /** 1 MiB: longer JSON and text are only streamed. */
  private static final int MAX_WHOLE_BYTES = 1_024 * 1_024;

  /** 100 ms: a client that has not ended its bytes by then may be waiting for the reply to their beginning. */
  private static final long WHOLE_WAIT_MS = 100;

  private final Vertx vertx;
  private final GatewayNode node;
  private final BodyReader bodies;
  private final HeldResponses responses;
  private final int maxBodyBytes;

  /**
   * Creates the route.
   *
   * @param maxBatchBytes the most bytes of a payload's body
   */
  public RequestRoute(Vertx vertx, GatewayNode node, BodyReader bodies, HeldResponses responses, int maxBatchBytes) {
    this.vertx = vertx;
    this.node = node;
    this.bodies = bodies;
    this.responses = responses;
    this.maxBodyBytes = Math.min(MAX_WHOLE_BYTES, maxBatchBytes);
  }

  /** Passes on a call of the service's method that the path names. */
  void call(HttpExchange exchange, PartitionRoutes.Target target) {
    String method = methodOf(target);
    String header = exchange.request().getHeader(ServiceActor.METHOD);
    if (!ActorCalls.isMethodName(method)) {
      throw ErrorCode.INVALID_ARGUMENT.failure("the path does not end in the name of a method");
    } else if (header != null && !header.equals(method)) {
      throw ErrorCode.INVALID_ARGUMENT.failure("Borough-Method: names another method than the path");
    }
    request(exchange, target);
  }

  /** Returns the method that the path names, or null. */
  private static String methodOf(PartitionRoutes.Target target) {
    return target.key() == null ? null : target.key().toString();
  }

  void request(HttpExchange exchange, PartitionRoutes.Target target) {
    exchange.setIdleTimeoutMs(target.parameters().idleTimeoutMs());
    target.parameters().end();
    HttpServerRequest request = exchange.request();
    String method = methodOf(target);
    String contentType = ContentKind.contentType(request, method != null);
    ContentKind kind = ContentKind.of(contentType);
    if (request.headers().contains(REQUEST_ID) && requestId(request).isEmpty()) {
      throw ErrorCode.INVALID_ARGUMENT.failure(REQUEST_ID + ": is empty");
    }
    if (isRead(request.getHeader(READ))) {
      read(exchange, target, kind, contentType);
    } else if (method != null && !request.headers().contains(READ) && node.isShared(target.partition(), method)) {
      readOrWrite(exchange, target, kind, contentType);
    } else if (isStreamed(exchange, target, kind)) {
      RequestBodyStream body = bodies.stream(context(), exchange, Buffer.buffer());
      BodyReader.sendContinue(request);
      send(exchange, target, Payload.of(null), body).onFailure(cause -> responses.sendFailure(exchange, cause));
    } else {
      Function<BodyReader.Start, Future<Void>> send = start -> sendBegun(exchange, target, start, contentType);
      Future<Void> sent = kind == ContentKind.BYTES && UnreadBodyDrain.declaredLength(request) < 0
          ? bodies.startWithin(exchange, maxBodyBytes, WHOLE_WAIT_MS, send)
          : bodies.start(exchange, maxBodyBytes, send);
      sent.onFailure(cause -> responses.sendFailure(exchange, cause));
    }
  }

  /** Returns whether the handler is called before anything of the body is read. */
  private boolean isStreamed(HttpExchange exchange, PartitionRoutes.Target target, ContentKind kind) {
    return UnreadBodyDrain.declaredLength(exchange.request()) > maxBodyBytes
        || kind == ContentKind.BYTES && exchange.digests() == BodyDigests.NONE && !node.hasTurns(target.partition());
  }

  /**
   * Passes on a request whose body was read, or its beginning.
   *
   * @return completes when these bytes are no longer held: a handler may stream its reply for hours and never read them
   */
  private Future<Void> sendBegun(HttpExchange exchange, PartitionRoutes.Target target, BodyReader.Start start,
      String contentType) {
    ContentKind kind = ContentKind.of(contentType);
    RequestBodyStream stream = start.whole()
        ? new HeldBody(context(), exchange.request(), start.bytes(), exchange.ticker())
        : bodies.stream(context(), exchange, start.bytes());
    return decoding(start.whole() ? kind : null, start.bytes(),
        () -> send(exchange, target, Payload.of(start.whole() ? kind.body(start.bytes(), contentType) : null), stream))
        .compose(replying -> stream.released());
  }

  private Future<Void> decoding(ContentKind kind, Buffer body, Supplier<Future<Void>> use) {
    return kind == ContentKind.JSON ? bodies.decoding(body, use) : use.get();
  }

  /** Passes on a request that only reads: its body is no stream, because it may be read again. */
  private void read(HttpExchange exchange, PartitionRoutes.Target target, ContentKind kind, String contentType) {
    bodies.read(exchange, maxBodyBytes, ErrorCode.PAYLOAD_TOO_LARGE,
        bytes -> sendRead(exchange, target, kind, contentType, bytes))
        .onFailure(cause -> responses.sendFailure(exchange, cause));
  }

  /** Sends a read, and then a turn if the method is not shared in the version that the partition's leader has. */
  private void readOrWrite(HttpExchange exchange, PartitionRoutes.Target target, ContentKind kind, String contentType) {
    bodies.read(exchange, maxBodyBytes, ErrorCode.PAYLOAD_TOO_LARGE,
        bytes -> sendRead(exchange, target, kind, contentType, bytes).recover(cause -> ActorCalls.answersNoRead(cause)
            ? sendBegun(exchange, target, new BodyReader.Start(bytes, true), contentType) : Future.failedFuture(cause)))
        .onFailure(cause -> responses.sendFailure(exchange, cause));
  }

  private Future<Void> sendRead(HttpExchange exchange, PartitionRoutes.Target target, ContentKind kind,
      String contentType, Buffer bytes) {
    return decoding(kind, bytes, () -> {
      Object body = bytes.length() == 0 ? null : kind == ContentKind.BYTES ? bytes : kind.body(bytes, contentType);
      RequestBodyStream read = new RequestBodyStream(context(), exchange.request(), Buffer.buffer(), exchange.ticker());
      return send(exchange, target, Payload.of(body), read, true);
    });
  }

  private Future<Void> send(HttpExchange exchange, PartitionRoutes.Target target, Payload payload,
      RequestBodyStream body) {
    return send(exchange, target, payload.stream(STREAM, body), body, false);
  }

  private Future<Void> send(HttpExchange exchange, PartitionRoutes.Target target, Payload payload,
      RequestBodyStream body, boolean read) {
    PassedHeaders.copy(exchange.request().headers(), payload.headers());
    String method = methodOf(target);
    if (method != null) {
      payload.headers().set(ServiceActor.METHOD, method);
    }
    if (payload.headers().contains(ServiceActor.METHOD) && !exchange.isOperator()) {
      payload.headers().set(BusTypes.OUTSIDE, "true");
    }
    TraceHeaders.forward(exchange.request().headers(), payload.headers()); // also when this node has no tracer
    exchange.mayWrite();
    exchange.onEnd(body::abandon);
    Context context = context();
    RequestOptions options = new RequestOptions().setTimeoutMs(exchange.remainingMs())
        .setRequestId(requestId(exchange.request()))
        .setIdleTimeoutMs(exchange.idleTimeoutMs())
        .setRead(read);
    if (options.getIdleTimeoutMs() > 0) {
      exchange.handOverDeadline();
    }
    // A body that has waited for memory goes on in the context of another request, which has another span.
    return Future.succeededFuture(options.setPrincipal(exchange.client().principal()))
        .compose(ofClient -> Contexts.call(exchange.context(),
            () -> node.request(target.partition(), payload, ofClient)))
        .map(reply -> {
          Future<Void> uploaded = !read && reply.headers().contains(HandlerReply.KEEPS_READING) ? payload.sent(STREAM)
              : Future.succeededFuture();
          new ReplyResponse(context, exchange, body, responses, method == null ? 200 : 204).begin(reply, uploaded);
          return null;
        });
  }

  private String requestId(HttpServerRequest request) {
    String key = request.getHeader(REQUEST_ID);
    return key == null ? RequestOptions.DEFAULT_REQUEST_ID : RequestIds.ofKey(key);
  }

  private static boolean isRead(String header) {
    if (header != null && !header.equals("true") && !header.equals("false")) {
      throw ErrorCode.INVALID_ARGUMENT.failure(READ + ": \"" + header + "\" is neither true nor false");
    }
    return "true".equals(header);
  }

  private Context context() {
    return vertx.getOrCreateContext();
  }
}
