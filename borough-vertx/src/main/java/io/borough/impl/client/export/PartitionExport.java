package io.borough.impl.client.export;

import io.borough.error.BoroughException;
import io.borough.impl.async.CallerContext;
import io.borough.impl.client.call.PartitionCalls;
import io.borough.impl.client.scan.ScanPages;
import io.borough.impl.error.Failures;
import io.borough.impl.message.StorageMessages.ScanEntry;
import io.borough.impl.message.StorageMessages.ScanPage;
import io.borough.info.ExportInfo;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.WriteStream;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * One export: turns the pages of a snapshot into lines, as fast as a stream takes them. It holds one page and one
 * chunk of text.
 *
 * <p>It is no pipe, because a pipe does not report a write that fails after the source has ended.
 *
 * <p>Thread: the caller's context; the stream may call back on any.
 */
public final class PartitionExport {
  static final int PAGE_ITEMS = 2_000; // the store's bound in bytes ends a page of larger items
  private static final int CHUNK_BYTES = 64 * 1_024; // many lines share a write

  private final ExportItems items;
  private final int version;
  private final Context context;
  private final WriteStream<Buffer> out;
  private final ScanPages pages;
  private final Promise<ExportInfo> result;
  private final Queue<ScanEntry> page = new ArrayDeque<>();
  private int openWrites;
  private boolean reading;
  private boolean read; // the last page has come
  private boolean written; // the last line was given to the stream
  private boolean ending;
  private boolean proceeding;

  public PartitionExport(PartitionCalls calls, Context context, WriteStream<Buffer> out, int version) {
    this.version = version;
    this.items = new ExportItems(calls.name());
    this.context = context;
    this.out = out;
    this.pages = calls.exportPages(PAGE_ITEMS, version < ExportLine.EXACT_VERSION); // a rewind replaces any state
    this.result = CallerContext.promise(context);
  }

  public Future<ExportInfo> start() {
    step(() -> { });
    return result.future();
  }

  /** Notes an event on the context, and then does what can be done. */
  private void step(Runnable event) {
    CallerContext.run(context, () -> {
      try {
        event.run();
        if (!proceeding) { // otherwise the stream has answered within a call, and the loop goes on
          proceeding = true;
          proceed();
          proceeding = false;
        }
      } catch (Throwable e) { // of the application's stream, or a record of a later version
        fail(e instanceof BoroughException known ? Failures.received(known) : e);
      }
    });
  }

  private void proceed() {
    while (!result.future().isComplete() && !reading && !written && !isFull()) {
      if (page.isEmpty() && !read) {
        reading = true;
        pages.next(null).onComplete(answer -> step(() -> take(answer)));
      } else {
        write(nextChunk());
      }
    }
    if (written && openWrites == 0 && !ending && !result.future().isComplete()) {
      ending = true;
      out.end().map(ended -> items.info()).onComplete(result);
    }
  }

  private boolean isFull() {
    if (out.writeQueueFull()) {
      out.drainHandler(drained -> step(() -> { }));
      return out.writeQueueFull(); // a stream of another thread may have drained before it had the handler
    }
    return false;
  }

  private void take(AsyncResult<ScanPage> answer) {
    reading = false;
    if (answer.succeeded()) {
      page.addAll(answer.result().entries());
      read = answer.result().last();
    } else {
      fail(answer.cause());
    }
  }

  private Buffer nextChunk() {
    Buffer chunk = Buffer.buffer();
    while (!page.isEmpty() && chunk.length() < CHUNK_BYTES) {
      ExportWriter.append(chunk, items.lineOf(page.remove()), version);
    }
    if (page.isEmpty() && read) {
      if (version < ExportLine.EXACT_VERSION) {
        ExportItems.requireSomething(items.info()); // the header is in this chunk, so the stream gets nothing
      }
      written = true;
      ExportWriter.append(chunk, items.end());
    }
    return chunk;
  }

  private void write(Buffer chunk) {
    openWrites++;
    out.write(chunk).onComplete(done -> step(() -> {
      openWrites--;
      if (done.failed()) {
        fail(done.cause());
      }
    }));
  }

  private void fail(Throwable cause) {
    page.clear();
    pages.close();
    result.tryFail(cause);
  }
}
