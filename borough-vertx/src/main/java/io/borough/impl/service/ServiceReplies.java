package io.borough.impl.service;

import io.borough.ItemStream;
import io.borough.Payload;
import io.borough.error.ErrorCode;
import io.borough.error.RejectedException;
import io.borough.impl.encoding.BodyCodec;
import io.borough.impl.encoding.JsonValues;
import io.borough.impl.error.Failures;
import io.borough.impl.payload.JsonLines;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.streams.ReadStream;
import java.util.concurrent.Flow;

/** Turns the result of a service's method into a reply, and that reply back into the result. Thread: any. */
public final class ServiceReplies {
  private static final String STREAM = "body"; // over HTTP the response's body

  private ServiceReplies() {}

  @SuppressWarnings("unchecked") // the interface says that it is a stream of Buffers
  static Payload write(ServiceOperation operation, Object value) {
    if (!operation.streams() || value == null) {
      return Payload.of(jsonOf(operation, value));
    } else if (operation.item() == Buffer.class) {
      return Payload.of(null).stream(STREAM, (ReadStream<Buffer>) asStream(value));
    }
    Payload reply = Payload.of(null).stream(STREAM, JsonLines.write(asStream(value), operation.item()));
    reply.headers().set(HttpHeaders.CONTENT_TYPE, JsonLines.CONTENT_TYPE);
    return reply;
  }

  private static Object jsonOf(ServiceOperation operation, Object result) {
    try {
      return JsonValues.toText(result, operation.result());
    } catch (RejectedException e) {
      if (e.code() != ErrorCode.PAYLOAD_TOO_LARGE) {
        throw e;
      }
      return new BodyCodec.TooLarge(e);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "the result of " + operation.method().getName() + " cannot be sent: " + Failures.messageOf(e), e);
    }
  }

  /** Returns a result of one of the {@link StreamTypes} as a read stream. */
  private static ReadStream<?> asStream(Object result) {
    return result instanceof ReadStream<?> stream ? stream : ItemStream.of((Flow.Publisher<?>) result);
  }

  /** Gives up a result that nobody gets, if it is a stream. */
  public static void discard(ServiceOperation operation, Object result) {
    if (result != null && operation.streams()) {
      ItemStream.of(asStream(result)).close();
    }
  }

  /** Returns the result that a reply carries, or throws {@code UNREADABLE_REPLY}. */
  static Object read(ServiceOperation operation, Payload reply) {
    return operation.streams() ? stream(operation, reply.stream(STREAM)) : result(operation, reply.rawBody());
  }

  /** Returns a reply's stream as the one of the {@link StreamTypes} that the method declares. */
  private static Object stream(ServiceOperation operation, ReadStream<Buffer> bytes) {
    ReadStream<?> items = bytes == null || operation.item() == Buffer.class ? bytes
        : JsonLines.read(bytes, operation.item(), operation.method().getName());
    Class<?> declared = ServiceTypes.raw(operation.result());
    return items == null || declared == ReadStream.class ? items
        : declared == ItemStream.class ? ItemStream.of(items) : ItemStream.of(items).toPublisher();
  }

  private static Object result(ServiceOperation operation, Object body) {
    try {
      return body == null ? JsonValues.fromValue(null, operation.result()) // perhaps an empty Optional
          : JsonValues.fromBody(body, operation.result())[0];
    } catch (RuntimeException e) { // the call has taken effect
      throw ErrorCode.UNREADABLE_REPLY.failure(
          "the result of " + operation.method().getName() + " cannot be read: " + Failures.messageOf(e), e);
    }
  }
}
