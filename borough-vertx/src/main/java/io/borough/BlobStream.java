package io.borough;

import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.time.Instant;

/**
 * The bytes of a blob, as it was when {@link Partition#getBlob} read it.
 *
 * <p>Paused until it has a handler. {@link #close} and {@code handler(null)} end it before its end, and free what the
 * shard keeps for it.
 *
 * <p>Thread: handlers run on the context on which the blob was asked for; methods may be called from any thread.
 */
public interface BlobStream extends ReadStream<Buffer>, ItemStream<Buffer> {
  /**
   * Returns the length of the whole blob, also when the stream has only a range of it.
   *
   * @return bytes
   */
  long length();

  /**
   * Returns the revision with which the blob was stored: two blobs of a key never have the same.
   *
   * @return a revision of the partition's shard
   */
  long revision();

  /**
   * Returns when the blob's time to live ends, as {@link Entry#expiresAt()} does.
   *
   * @return null when it has none
   */
  default Instant expiresAt() {
    return null;
  }

  @Override
  default Future<Void> close() {
    handler(null);
    return Future.succeededFuture();
  }
}
