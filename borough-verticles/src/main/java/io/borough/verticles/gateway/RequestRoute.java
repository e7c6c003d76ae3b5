package io.borough.verticles.gateway;

import io.borough.Payload;
import io.borough.error.ErrorCode;
import io.borough.options.RequestOptions;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Passes requests to the handlers of partitions, with the HTTP body as a stream.
 *
 * <p>JSON and text of up to 1 MiB, or {@code maxBatchBytes} if that is less, are read first, because they become the
 * payload's body as well. Other bodies are streamed and are never in memory as a whole. The deadline ends with the head
 * of the reply; streams may continue after it.
 */
final class RequestRoute {
  static final String STREAM = "body";

  private static final String REQUEST_ID = "Idempotency-Key";

  private static final String READ = "Borough-Read";

  /** 1 MiB: longer JSON and text are only streamed. */
  private static final int MAX_WHOLE_BYTES = 1_024 * 1_024;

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
  RequestRoute(Vertx vertx, GatewayNode node, BodyReader bodies, HeldResponses responses, int maxBatchBytes) {
    this.vertx = vertx;
    this.node = node;
    this.bodies = bodies;
    this.responses = responses;
    this.maxBodyBytes = Math.min(MAX_WHOLE_BYTES, maxBatchBytes);
  }

  void request(HttpExchange exchange, PartitionRoutes.Target target) {
    target.parameters().end();
    HttpServerRequest request = exchange.request();
    String contentType = ContentKind.contentType(request);
    ContentKind kind = ContentKind.of(contentType);
    if (isRead(request.getHeader(READ))) {
      read(exchange, target, kind, contentType);
    } else if (kind == ContentKind.BYTES || BodyReader.declaredLength(request) > maxBodyBytes) {
      RequestBodyStream body = bodies.stream(context(), exchange, Buffer.buffer());
      BodyReader.sendContinue(request);
      send(exchange, target, Payload.of(null), body).onFailure(cause -> responses.sendFailure(exchange, cause));
    } else {
      bodies.start(exchange, maxBodyBytes, start -> sendBegun(exchange, target, start, contentType))
          .onFailure(cause -> responses.sendFailure(exchange, cause));
    }
  }

  /**
   * Passes on a request whose body was read, or its beginning.
   *
   * @return completes when these bytes are no longer held: a handler may stream its reply for hours and never read them
   */
  private Future<Void> sendBegun(HttpExchange exchange, PartitionRoutes.Target target, BodyReader.Start start,
      String contentType) {
    ContentKind kind = ContentKind.of(contentType);
    RequestBodyStream stream = start.whole() ? new RequestBodyStream(context(), exchange.request(), start.bytes(), true)
        : bodies.stream(context(), exchange, start.bytes());
    return decoding(start.whole() ? kind : null, start.bytes(),
        () -> send(exchange, target, Payload.of(start.whole() ? kind.body(start.bytes(), contentType) : null), stream))
        .compose(replying -> stream.startTaken());
  }

  private Future<Void> decoding(ContentKind kind, Buffer body, Supplier<Future<Void>> use) {
    return kind == ContentKind.JSON ? bodies.decoding(body, use) : use.get();
  }

  /** Passes on a request that only reads: its body is no stream, because it may be read again. */
  private void read(HttpExchange exchange, PartitionRoutes.Target target, ContentKind kind, String contentType) {
    bodies
        .read(exchange, maxBodyBytes, ErrorCode.PAYLOAD_TOO_LARGE, bytes -> decoding(kind, bytes, () -> {
          Object body = bytes.length() == 0 ? null : kind == ContentKind.BYTES ? bytes : kind.body(bytes, contentType);
          RequestBodyStream read = new RequestBodyStream(context(), exchange.request(), Buffer.buffer(), true);
          return send(exchange, target, Payload.of(body), read, true);
        }))
        .onFailure(cause -> responses.sendFailure(exchange, cause));
  }

  private Future<Void> send(HttpExchange exchange, PartitionRoutes.Target target, Payload payload,
      RequestBodyStream body) {
    return send(exchange, target, payload.stream(STREAM, body), body, false);
  }

  private Future<Void> send(HttpExchange exchange, PartitionRoutes.Target target, Payload payload,
      RequestBodyStream body, boolean read) {
    copyHeaders(exchange.request().headers(), payload.headers());
    exchange.mayWrite();
    exchange.onEnd(body::abandon);
    ContextInternal context = context();
    String requestId = exchange.request().getHeader(REQUEST_ID);
    RequestOptions options = new RequestOptions().setTimeoutMs(exchange.remainingMs())
        .setRequestId(requestId == null ? RequestOptions.DEFAULT_REQUEST_ID : requestId)
        .setRead(read);
    return node.request(target.partition(), payload, options)
        .map(reply -> {
          new ReplyResponse(context, exchange, body, responses).begin(reply);
          return null;
        });
  }

  private static boolean isRead(String header) {
    if (header != null && !header.equals("true") && !header.equals("false")) {
      throw ErrorCode.INVALID_ARGUMENT.failure(READ + ": \"" + header + "\" is neither true nor false");
    }
    return "true".equals(header);
  }

  private ContextInternal context() {
    return ((VertxInternal) vertx).getOrCreateContext();
  }

  /**
   * Copies the headers that pass between HTTP and payloads, in both directions: the content type, {@code Borough-*} and
   * {@code X-*}.
   *
   * @throws io.borough.error.BoroughException {@code HANDLER_FAILED} when a header has characters that HTTP forbids
   */
  static void copyHeaders(MultiMap from, MultiMap to) {
    for (Map.Entry<String, String> header : from) {
      String name = header.getKey();
      try {
        if (name.equalsIgnoreCase(HttpHeaders.CONTENT_TYPE.toString())) {
          to.set(name, header.getValue());
        } else if (hasPrefix(name, "Borough-") || hasPrefix(name, "X-")) {
          to.add(name, header.getValue());
        }
      } catch (IllegalArgumentException e) {
        throw ErrorCode.HANDLER_FAILED.failure("a header of the reply cannot be sent: " + e.getMessage());
      }
    }
  }

  private static boolean hasPrefix(String name, String prefix) {
    return name.regionMatches(true, 0, prefix, 0, prefix.length());
  }
}
