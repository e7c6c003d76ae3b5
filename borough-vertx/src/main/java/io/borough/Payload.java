package io.borough;

import io.borough.impl.payload.PayloadItems;
import io.borough.impl.payload.PayloadValue;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a request and its reply carry: a body, headers and named streams.
 *
 * <p>Bounds: the encoded body has at most {@code maxBatchBytes} of the node that sends it (4 MiB by default), else the
 * request fails with {@code PAYLOAD_TOO_LARGE}: send larger data as a stream. There are at most 64 streams; their names
 * have 1 to 128 characters.
 *
 * <p>Thread: not safe for use by several threads at once. A payload keeps its body, not a copy: do not change it, nor
 * the headers, after the payload was sent.
 */
public interface Payload {
  /**
   * Makes a payload.
   *
   * <p>The header {@code content-type} is set by the body: {@code application/json} for JSON, {@code
   * text/plain;charset=utf-8} for a string, {@code application/octet-stream} for a buffer, its codec's for a registered
   * type, and no header for null.
   *
   * @param body null, a {@link Buffer}, a {@link String}, a {@link io.vertx.core.json.JsonObject}, a {@link
   *     io.vertx.core.json.JsonArray}, a record, which arrives as its JSON object, or an object whose class was
   *     registered by {@link io.borough.codec.Codec#register(Class, io.borough.codec.Codec)}. Also what the event bus
   *     takes: a boxed primitive, a {@code byte[]}, an object with a default {@code MessageCodec} on the bus of a
   *     running node, and a map or a list, which arrives as JSON
   * @return a new payload without streams
   * @throws IllegalArgumentException when the body is of another type
   */
  static Payload of(@Nullable Object body) {
    return new PayloadValue(body);
  }

  /**
   * Makes a payload from what another node has sent. For nodes, not for applications.
   *
   * @param body as {@link #of(Object)} takes it
   * @param headers all headers; kept, not copied
   * @param streams by name; kept, not copied. They are paused until a handler is set
   * @return a payload
   */
  static Payload received(@Nullable Object body, MultiMap headers,
      Map<String, ? extends ReadStream<Buffer>> streams) {
    return new PayloadValue(body, headers, streams);
  }

  /**
   * Returns the body. A body of a registered type arrives as that type when the receiver has registered a class of the
   * same name too, otherwise as the {@link Buffer} of its bytes. In JSON a number with a fraction is a {@link Double},
   * or a {@link java.math.BigDecimal} where a double would be another number.
   *
   * @param <T> the type the caller expects
   * @return the body, perhaps null
   * @throws ClassCastException at the caller's assignment when the body is of another type
   */
  <T> @Nullable T body();

  /**
   * Returns the body as an object of a class, such as a record. The body must be JSON, or such an object.
   *
   * @param type the class, which Jackson can read
   * @param <T> the class
   * @return the object; null when there is no body
   * @throws IllegalArgumentException when the body is something else, or has a value that its field cannot hold.
   *     Also when an object has an unknown field and lacks a declared one, or a request lacks a required field. If a
   *     handler does not catch that for its request's body, the caller gets 400 {@code UNREADABLE_BODY}
   * @throws IllegalStateException when jackson-databind is not on the class path
   */
  default <T> @Nullable T body(Class<T> type) {
    return of(body()).body(type);
  }

  /**
   * Returns the body as it travels. For nodes, not for applications.
   *
   * @return a {@code JsonText} for received JSON that {@link #body()} has not decoded, and otherwise the body
   */
  default Object rawBody() {
    return body();
  }

  /**
   * Returns the headers. Their names are not case-sensitive.
   *
   * @return the headers themselves, which may be changed until the payload is sent
   */
  MultiMap headers();

  /**
   * Attaches a stream. It is paused, and read as fast as the receiver reads its end.
   *
   * <p>The receiver gets the bytes, and the end or the failure of the stream: a {@link
   * io.borough.error.HandlerException} as it is, any other failure as {@code STREAM_RESET}. When the receiver or its
   * node fails, or the receiver does not want the stream, the stream is released: see {@link #sent}.
   *
   * @param name 1 to 128 characters, different from the names of the payload's other streams
   * @param stream the bytes
   * @return this
   * @throws IllegalArgumentException when the name is too long, empty or taken, or when there are 64 streams already
   */
  Payload stream(String name, ReadStream<Buffer> stream);

  /**
   * Returns the stream with this name. A received stream is paused until a handler is set or it is piped. It fails with
   * {@code STREAM_RESET} when the sender's stream failed, and with {@code STREAM_BROKEN} when the connection to the
   * sender's node was lost. A received stream must be read, or abandoned: {@code stream.handler(null).resume()} does
   * that once it has had a handler. A request's streams fail with {@code STREAM_RESET} when the request fails or
   * outlives its deadline, and when the reply and its streams are sent, unless the handler {@linkplain
   * Request#keepReading keeps reading}. So does any stream whose reader has asked for nothing for {@code
   * stream.unreadTimeoutMs}.
   *
   * @param name its name
   * @return the stream, or null when there is none of that name
   */
  @Nullable ReadStream<Buffer> stream(String name);

  /**
   * Attaches a stream of objects, as {@link #stream(String, ReadStream)} attaches bytes. Each item travels as a line of
   * JSON of at most 1 MiB, and buffers travel as they are. An item that cannot be sent fails the stream on both sides,
   * with the {@link io.borough.error.HandlerException} 500 {@code UNSENDABLE_ITEM}. Lines that are named {@code body}
   * give a payload without a {@code content-type} the type {@code application/x-ndjson}.
   *
   * @param name 1 to 128 characters, different from the names of the payload's other streams
   * @param type as which the items are written
   * @param items such as the reader of a {@link Channel}
   * @param <T> the items
   * @return this
   * @throws IllegalArgumentException when the name is too long, empty or taken, or when there are 64 streams already
   */
  default <T> Payload items(String name, Class<T> type, ReadStream<? extends T> items) {
    return PayloadItems.attach(this, name, type, items);
  }

  /**
   * Returns a stream's lines of JSON as objects, however its bytes are cut. Blank lines are skipped, and the last line
   * needs no line end. The result takes over the {@linkplain #stream(String) stream of bytes}, and fails as that does.
   *
   * <p>A bad line fails the stream after the items before it. In a reply the failure is {@code UNREADABLE_REPLY}. In a
   * request it is a {@link io.borough.error.HandlerException}, which is the handler's answer when it lets the failure
   * pass: 400 {@code UNREADABLE_ITEM}, 413 {@code ITEM_TOO_LARGE} for more than 1 MiB, or 400 {@code MISSING_STREAM}.
   *
   * @param name the stream's name
   * @param type a class that Jackson can read, or {@code Buffer.class} for the bytes as they are
   * @param <T> the items
   * @return never null: without a stream of that name, a stream that fails
   * @throws IllegalStateException when the stream is being read as another type
   */
  default <T> ItemStream<T> items(String name, Class<T> type) {
    return new PayloadItems(this, false, null).read(name, type);
  }

  /**
   * Tells the sender when an attached stream is no longer read, so that it can close the source: {@code
   * reply.sent("body").eventually(file::close)}. May be called before or after the payload is sent.
   *
   * @param name the stream's name
   * @return completes on the current context when the receiver has read the stream to its end. Fails when either side
   *     gave the stream up, or the request or the reply could not be sent. It tells of the first time that this payload
   *     is sent or replied with, and does not complete before that
   * @throws IllegalArgumentException when the payload has no stream of that name
   */
  Future<@Nullable Void> sent(String name);

  /**
   * Returns the names of the streams, in the order they were attached.
   *
   * @return names that cannot be changed through this set; at most 64
   */
  Set<String> streamNames();
}
