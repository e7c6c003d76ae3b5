package io.borough.impl.client.scan;

import io.borough.Entry;
import io.borough.EntryStream;
import io.borough.error.BoroughException;
import io.borough.impl.async.CallerContext;
import io.borough.impl.flow.PullStream;
import io.borough.impl.message.StorageMessages.ScanEntry;
import io.borough.impl.message.StorageMessages.ScanPage;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * A scan as a stream: demand takes entries from one page while at most one more page is being fetched.
 *
 * <p>Thread: the context on which it was made owns the state; methods may be called from any.
 */
public final class ScanStream extends PullStream<Entry, EntryStream> implements EntryStream {
  private final Vertx vertx;
  private final PageSource pages;
  private final Queue<ScanEntry> page = new ArrayDeque<>(); // at most two pages
  private boolean asking;
  private boolean last;
  private Throwable failure; // reported after the entries before it

  public ScanStream(Vertx vertx, PageSource pages) {
    super(CallerContext.of(vertx));
    this.vertx = vertx;
    this.pages = pages;
  }

  @Override
  protected Entry poll() {
    return page.isEmpty() ? null : ScanPages.entry(page.poll());
  }

  @Override
  protected void aborted(BoroughException cause) {
    release();
  }

  @Override
  protected void advance() {
    if (page.isEmpty() && failure != null) {
      pages.close();
      emitFailure(failure);
    } else if (page.isEmpty() && last) {
      emitEnd();
    } else if (hadHandler()) { // the first handler begins the scan
      ask();
    }
  }

  /** A reader that gives the scan up looks like one that leaves the rest to another reader, so the snapshot stays. */
  @Override
  protected void readerDetached() {
    if (!asking && !last) { // a request that is on its way would end the standby
      pages.standBy();
    }
  }

  private void ask() {
    boolean wanted = page.isEmpty() || demand() > 0 && page.size() <= pages.pageEntries();
    if (asking || last || failure != null || !wanted) {
      return; // a paused stream keeps its page and fetches no other
    }
    asking = true;
    pages.next(null).onComplete(answer -> run(() -> take(answer)));
  }

  private void take(AsyncResult<ScanPage> answer) {
    asking = false;
    if (isDone()) {
      return;
    }
    if (answer.succeeded()) {
      page.addAll(answer.result().entries());
      last = answer.result().last();
    } else {
      failure = answer.cause();
    }
    ask(); // the next page is fetched while this one is read
    deliver();
    if (isDetached()) {
      readerDetached();
    }
  }

  @Override
  public Future<Void> close() {
    Promise<Void> promise = CallerContext.promise(vertx);
    boolean begun = run(() -> {
      if (!isDone()) {
        endSilently();
        release();
      }
      promise.complete();
    });
    return begun ? promise.future() : Future.succeededFuture();
  }

  private void release() {
    page.clear();
    if (!last) {
      last = true;
      pages.close();
    }
  }
}
