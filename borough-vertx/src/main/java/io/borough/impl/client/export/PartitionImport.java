package io.borough.impl.client.export;

import io.borough.error.BoroughException;
import io.borough.impl.async.CallerContext;
import io.borough.impl.client.call.PartitionCalls;
import io.borough.impl.error.Failures;
import io.borough.impl.flow.Reading;
import io.borough.impl.flow.Sources;
import io.borough.info.ExportInfo;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.util.function.Consumer;

/**
 * One import: asks its stream for a part whenever the lines of the last one are in a batch, and not while a batch is
 * written. So it holds one batch, one line and one part.
 *
 * <p>Thread: the caller's context; the stream may call back on any.
 */
public final class PartitionImport {
  private final PartitionCalls partition;
  private final Context context;
  private final ReadStream<Buffer> in;
  private final ExportReader reader;
  private final Promise<ExportInfo> result;
  private ImportWrites writes; // null until the shard has answered
  private boolean overErasure;
  private Runnable permit;
  private ImportDifference difference; // null when every line is written
  private Throwable failure; // reported when no write is open, so that it can say what was written
  private boolean waiting = true; // for the shard
  private boolean fetching;
  private boolean proceeding;

  public PartitionImport(PartitionCalls partition, Context context, ReadStream<Buffer> in) {
    this.partition = partition.ofUpload();
    this.context = context;
    this.in = in;
    this.reader = new ExportReader(partition.limits());
    this.result = CallerContext.promise(context);
  }

  public Future<ExportInfo> start(boolean overErasure) {
    return start(null, overErasure, () -> { });
  }

  /**
   * Starts an import.
   *
   * @param replaced the SHA-256 of the only export that it replaces; null for any
   * @param overErasure whether the partition may have been erased. A caller that names an export checks that itself
   * @param permit runs before a timer is set from its stored bytes, and throws to refuse it
   */
  public Future<ExportInfo> start(byte[] replaced, boolean overErasure, Runnable permit) {
    this.overErasure = overErasure;
    this.permit = permit;
    return Reading.use(in, context.owner(), reading -> read(reading, replaced));
  }

  private Future<ExportInfo> read(Reading reading, byte[] replaced) {
    try {
      in.pause();
      in.exceptionHandler(cause -> step(() -> fail(cause)));
      in.endHandler(Sources.atEnd(in, () -> {
        reading.ended();
        step(reader::end);
      }));
      in.handler(part -> {
        reading.took(part.length());
        Buffer own = part.copy(); // its lines are read later, and the stream may fill the buffer again
        step(() -> take(own));
      });
    } catch (Throwable e) { // a stream that is closed already
      result.fail(e);
      return result.future();
    }
    Future<ImportWrites> opening = ImportWrites.open(partition, context);
    await(replaced != null ? opening.compose(opened -> opened.replacing(replaced))
        : overErasure ? opening : opening.compose(ImportWrites::unlessErased), opened -> writes = opened);
    return result.future();
  }

  private void take(Buffer part) {
    fetching = false;
    if (failure == null) {
      reader.add(part);
    }
  }

  private <T> void await(Future<T> answer, Consumer<T> onSuccess) {
    waiting = true;
    answer.onComplete(done -> step(() -> {
      waiting = false;
      if (done.succeeded()) {
        onSuccess.accept(done.result());
      } else {
        fail(done.cause());
      }
    }));
  }

  private void fail(Throwable cause) {
    failure = failure == null ? cause : failure;
  }

  /** Notes an event on the context, and then does what can be done. */
  private void step(Runnable event) {
    CallerContext.run(context, () -> {
      try {
        event.run();
      } catch (BoroughException e) { // the node has stopped
        fail(e);
      }
      if (proceeding || result.future().isComplete()) { // a stream may answer within a call, and the loop goes on
        return;
      }
      proceeding = true;
      try {
        proceed();
      } catch (Throwable e) { // a line was refused, or the application's stream has thrown
        fail(e);
      }
      proceeding = false;
      if (failure != null && !waiting) {
        if (difference != null) {
          difference.close();
        }
        Throwable cause = writes == null ? failure : writes.failureOf(failure);
        result.tryFail(cause instanceof BoroughException known ? Failures.received(known) : cause);
      }
    });
  }

  private void proceed() {
    while (failure == null && !waiting && !result.future().isComplete()) {
      if (!writes.fits()) {
        await(writes.writeBatch(), written -> { });
        continue;
      } else if (difference != null && difference.isComparing()) {
        Future<Void> read = difference.compare();
        if (read != null) {
          await(read, page -> { });
        }
        continue;
      }
      ExportLine line = reader.next();
      if (line instanceof ExportLine.Header && reader.isExact()) {
        await(writes.exact(permit),
            guarded -> difference = new ImportDifference(partition, writes, reader.namesTasks()));
      } else if (line != null && difference != null) {
        difference.add(line, reader.lineNumber());
      } else if (line != null) {
        writes.add(line, reader.lineNumber());
      } else if (reader.isEnded()) {
        await(writes.writeLast(), written -> result.complete(reader.info()));
      } else if (fetching) {
        return;
      } else {
        fetching = true;
        in.fetch(1);
      }
    }
  }
}
