package io.borough.verticles.bench;

import io.borough.impl.flow.PullStream;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.util.List;
import java.util.function.LongConsumer;

/** A stream of a fixed number of bytes that reuses its chunks. Thread: the driver's event loop. */
public final class FixedLengthStream extends PullStream<Buffer, ReadStream<Buffer>> {
  private static final int CHUNK_BYTES = 64 * 1024;
  private static final Buffer CHUNK = Buffer.buffer(new byte[CHUNK_BYTES]);

  private final LongConsumer delivered;
  private final List<Buffer> chunks;
  private int left;
  private int next;

  /**
   * Creates a stream of zeros.
   *
   * @param bytes the length of the stream
   * @param delivered receives the length of each delivered chunk
   */
  FixedLengthStream(int bytes, LongConsumer delivered) {
    this(bytes, List.of(CHUNK), delivered);
  }

  /** Creates a stream that gives the chunks in turn. */
  public FixedLengthStream(int bytes, List<Buffer> chunks, LongConsumer delivered) {
    super(Vertx.currentContext());
    this.chunks = chunks;
    this.left = bytes;
    this.delivered = delivered;
  }

  @Override
  protected Buffer poll() {
    if (left == 0) {
      return null;
    }
    Buffer whole = chunks.get(next++ % chunks.size());
    Buffer chunk = left < whole.length() ? whole.slice(0, left) : whole;
    left -= chunk.length();
    delivered.accept(chunk.length());
    return chunk;
  }

  @Override
  protected void advance() {
    if (left == 0 && demand() > 0) {
      emitEnd();
    }
  }

  @Override
  protected void scheduleDelivery() {
    deliverLater();
  }
}
