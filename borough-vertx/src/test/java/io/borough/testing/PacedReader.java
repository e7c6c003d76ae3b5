package io.borough.testing;

import io.borough.ItemStream;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.util.function.LongUnaryOperator;
import java.util.zip.CRC32C;

/** Reads a stream at a pace that may change. Thread: the stream's context. */
public final class PacedReader {
  /** A pause that never ends. */
  public static final long STALL = -1;

  private final ItemStream<Buffer> stream;
  private final CRC32C checksum = new CRC32C();
  private final Promise<Void> ended = Promise.promise();
  private long bytes;

  /**
   * Begins to read.
   *
   * @param pauses returns the milliseconds of the pause after so many bytes, or {@link #STALL}
   */
  public PacedReader(ReadStream<Buffer> source, LongUnaryOperator pauses) {
    stream = ItemStream.of(source);
    stream.exceptionHandler(ended::fail).endHandler(ended::complete).handler(buffer -> {
      checksum.update(buffer.getBytes());
      bytes += buffer.length();
      long pauseMs = pauses.applyAsLong(bytes);
      if (pauseMs != 0) {
        stream.pause();
      }
      if (pauseMs > 0) {
        Vertx.currentContext().owner().setTimer(pauseMs, timer -> stream.resume());
      }
    });
  }

  public long bytes() {
    return bytes;
  }

  public long checksum() {
    return checksum.getValue();
  }

  public Future<Void> ended() {
    return ended.future();
  }

  /** Cancels the stream, after which {@link #ended} does not complete. */
  public Future<Void> close() {
    return stream.close();
  }
}
