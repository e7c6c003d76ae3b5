package io.borough.impl.http.memory;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.flow.SourceClaim;
import io.borough.impl.flow.Sources;
import io.borough.impl.http.ConnectionFailure;
import io.borough.impl.memory.BufferLoan;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.util.Objects;
import java.util.function.Function;

/**
 * Writes a stream to a client as fast as the client reads, and releases the stream after any failure. A pipe would
 * instead read the stream to its end, and would not notice a client that leaves while the stream is silent.
 *
 * <p>Thread: the context; the stream may deliver on any.
 */
public final class StreamCopy {
  private static final int WINDOW_BYTES = 256 * 1_024;

  private final ReadStream<Buffer> source;
  private final Function<Buffer, Future<Void>> writer;
  private final Promise<Long> copied;
  private final BufferLoan loan = new BufferLoan(ClientReads.BUFFERS);
  private long bytes;
  private long unwrittenBytes;
  private boolean fetching;

  private StreamCopy(Context context, ReadStream<Buffer> source, Function<Buffer, Future<Void>> writer) {
    this.source = source;
    this.writer = writer;
    this.copied = Contexts.promise(context);
  }

  /**
   * Begins to copy.
   *
   * @param writer its futures complete on the context
   * @param over completes on the context when the client takes nothing more
   * @return the number of bytes, when the stream has ended
   */
  public static Future<Long> start(Context context, ReadStream<Buffer> source, Function<Buffer, Future<Void>> writer,
      Future<Void> over) {
    SourceClaim claim = SourceClaim.open(source);
    StreamCopy copy = new StreamCopy(context, source, writer);
    if (!claim.take()) {
      copy.copied.fail(SourceClaim.refusal());
    }
    over.onComplete(left -> copy.copied.tryFail(clientLeft()));
    copy.copied.future().onComplete(ended -> copy.loan.moveTo(null));
    copy.step(() -> {
      source.pause();
      source.exceptionHandler(cause -> CallerContext.run(context, () -> copy.copied.tryFail(cause)));
      source.endHandler(Sources.atEnd(source,
          () -> CallerContext.run(context, () -> copy.copied.tryComplete(copy.bytes))));
      source.handler(chunk -> {
        Buffer kept = Sources.keep(source, chunk);
        CallerContext.run(context, () -> copy.step(() -> copy.write(kept)));
      });
    });
    return copy.copied.future().onSuccess(bytes -> claim.close()).onFailure(claim::release);
  }

  public static BoroughException clientLeft() {
    return ErrorCode.STREAM_RESET.failure("the HTTP client has left, or its response has ended");
  }

  private void write(Buffer chunk) {
    long held = (long) chunk.length() + BufferLoan.ITEM_BYTES;
    fetching = false;
    bytes += chunk.length();
    unwrittenBytes += held;
    loan.add(held);
    writer.apply(chunk).onSuccess(written -> step(() -> {
      unwrittenBytes -= held;
      loan.remove(held);
    })).onFailure(cause -> copied.tryFail(
        Objects.requireNonNullElseGet(ConnectionFailure.ofMemory(cause), StreamCopy::clientLeft)));
  }

  /** Runs a step unless the copy has ended, and then asks for a chunk if there is room. */
  private void step(Runnable step) {
    try {
      if (!copied.future().isComplete()) {
        step.run();
      }
      if (!copied.future().isComplete() && !fetching && unwrittenBytes < WINDOW_BYTES && !loan.isShort()) {
        fetching = true;
        source.fetch(1);
      }
    } catch (Throwable e) { // the stream may be the application's
      copied.tryFail(e);
    }
  }
}
