package io.borough.impl.client;

import io.borough.BlobStream;
import io.borough.Entry;
import io.borough.EntryIterator;
import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import io.borough.impl.async.CallerContext;
import io.borough.impl.stream.Demand;
import io.borough.impl.stream.FinalEvent;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.streams.ReadStream;

/**
 * Reads the chunks of a blob, one after the other.
 *
 * <p>Thread: methods may be called from any thread; the fields belong to the context.
 */
final class BlobReader implements BlobStream {
  private final EntryIterator chunks;
  private final Context context;
  private final long length;
  private final long revision;
  private int left;
  private long demand = Demand.UNBOUNDED;
  private Buffer next; // was read and not given yet
  private boolean reading;
  private boolean ended;
  private Handler<Buffer> handler;
  private final FinalEvent<Void> end;
  private final FinalEvent<Throwable> failed;

  /**
   * Makes a stream.
   *
   * @param context on which handlers run
   * @param chunks gives the chunks next; closed at the end
   * @param left their number
   * @param length of all chunks together
   * @param revision of the blob
   */
  BlobReader(ContextInternal context, EntryIterator chunks, int left, long length, long revision) {
    this.context = context;
    this.chunks = chunks;
    this.length = length;
    this.revision = revision;
    this.left = left;
    this.end = new FinalEvent<>(context);
    this.failed = new FinalEvent<>(context);
  }

  private BlobReader then(Runnable change) {
    CallerContext.run(context, () -> {
      change.run();
      flow();
    });
    return this;
  }

  private void flow() {
    while (!ended && !reading && handler != null && demand > 0) {
      if (next != null) {
        Buffer given = next;
        next = null;
        demand = Demand.minusOne(demand);
        handler.handle(given);
      } else if (left == 0) {
        end();
        end.happen(null);
      } else {
        reading = true;
        chunks.next().onComplete(chunk -> then(() -> take(chunk)));
      }
    }
  }

  private void take(AsyncResult<Entry> chunk) {
    reading = false;
    if (ended) {
      return;
    }
    if (chunk.succeeded() && chunk.result() != null) {
      left--;
      next = chunk.result().value();
      return;
    }
    end();
    failed.happen(chunk.failed() ? Failures.of(chunk.cause())
        : ErrorCode.CORRUPT_DATA.failure("a blob lacks " + left + " chunks"));
  }

  private void end() {
    ended = true;
    chunks.close();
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
  public ReadStream<Buffer> handler(Handler<Buffer> reader) {
    return then(() -> {
      handler = reader;
      if (reader == null && !ended) {
        end(); // nobody reads on: the snapshot is not needed any more
      }
    });
  }

  @Override
  public ReadStream<Buffer> exceptionHandler(Handler<Throwable> atFailure) {
    failed.setHandler(atFailure);
    return this;
  }

  @Override
  public ReadStream<Buffer> endHandler(Handler<Void> atEnd) {
    end.setHandler(atEnd);
    return this;
  }

  @Override
  public ReadStream<Buffer> pause() {
    return then(() -> demand = 0);
  }

  @Override
  public ReadStream<Buffer> resume() {
    return fetch(Demand.UNBOUNDED);
  }

  @Override
  public ReadStream<Buffer> fetch(long amount) {
    Demand.check(amount);
    return then(() -> demand = Demand.plus(demand, amount));
  }
}
