package io.borough.impl.stream;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;

/**
 * A stream whose bytes are all in memory, so that its request can be sent again after the stream has begun to flow.
 *
 * <p>Thread: the context of the request's caller, until the request has its reply or its failure.
 */
public interface RepeatableStream extends ReadStream<Buffer> {
  /** Returns all bytes of the stream. */
  Buffer bytes();

  /** Returns a paused stream of the same bytes from their beginning, which replaces the streams before it. */
  ReadStream<Buffer> again();
}
