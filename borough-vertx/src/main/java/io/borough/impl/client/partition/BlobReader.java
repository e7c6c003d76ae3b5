package io.borough.impl.client.partition;

import io.borough.BlobStream;
import io.borough.Entry;
import io.borough.EntryIterator;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import io.borough.impl.stream.PullStream;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.time.Instant;

/**
 * Reads the chunks of a blob, one after the other.
 *
 * <p>Thread: methods may be called from any thread; the fields belong to the context.
 */
final class BlobReader extends PullStream<Buffer, ReadStream<Buffer>> implements BlobStream {
  private final EntryIterator chunks;
  private final long length;
  private final long revision;
  private final Instant expiresAt;
  private int left;
  private Buffer next; // was read and not delivered yet
  private boolean reading;

  /**
   * Makes a stream.
   *
   * @param context on which handlers run
   * @param chunks gives the chunks next; closed at the end
   * @param left their number
   * @param length of all chunks together
   * @param revision of the blob
   * @param expiresAt null for a blob without a time to live
   */
  BlobReader(Context context, EntryIterator chunks, int left, long length, long revision, Instant expiresAt) {
    super(context);
    this.chunks = chunks;
    this.length = length;
    this.revision = revision;
    this.expiresAt = expiresAt;
    this.left = left;
  }

  @Override
  protected Buffer poll() {
    Buffer ready = next;
    next = null;
    return ready;
  }

  @Override
  protected void aborted(BoroughException cause) {
    chunks.close();
  }

  @Override
  protected void advance() {
    if (reading || next != null || !isWanted()) {
      return;
    }
    if (left == 0) {
      chunks.close();
      emitEnd();
    } else {
      reading = true;
      chunks.next().onComplete(chunk -> run(() -> take(chunk)));
    }
  }

  private void take(AsyncResult<Entry> chunk) {
    reading = false;
    if (isDone()) {
      return;
    }
    if (chunk.succeeded() && chunk.result() != null) {
      left--;
      next = chunk.result().value();
      deliver();
    } else {
      chunks.close();
      emitFailure(chunk.failed() ? Failures.of(chunk.cause())
          : ErrorCode.CORRUPT_DATA.failure("a blob lacks " + left + " chunks"));
    }
  }

  @Override
  public long length() {
    return length;
  }

  @Override
  public long revision() {
    return revision;
  }

  @Override
  public Instant expiresAt() {
    return expiresAt;
  }

  @Override
  public ReadStream<Buffer> handler(Handler<Buffer> reader) {
    super.handler(reader);
    if (reader == null) { // nobody reads on, even if the stream is paused: the snapshot is not needed any more
      run(this::abandon);
    }
    return this;
  }

  private void abandon() {
    if (!isDone()) {
      endSilently();
      chunks.close();
    }
  }
}
