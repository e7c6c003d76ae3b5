package io.borough;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of a blob, as it was when {@link Partition#getBlob} read it.
 *
 * <p>Paused until it has a handler. {@code handler(null)} ends it before its end, and frees what the shard keeps for
 * it. {@link ItemStream#of(ReadStream)} returns the stream with {@code close()} and {@code toPublisher()}.
 *
 * <p>Thread: handlers run on the context on which the blob was asked for; methods may be called from any thread.
 */
public interface BlobStream extends ReadStream<Buffer> {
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
  default @Nullable Instant expiresAt() {
    return null;
  }
}
