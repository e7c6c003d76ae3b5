package io.borough.verticles.actor.data;

import io.borough.Entry;
import io.borough.EntryIterator;
import io.borough.EntryStream;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.OpenOperations;
import io.borough.impl.flow.FinalEvent;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.util.Objects;
import java.util.function.Function;

/**
 * A scan that fails its turn when one of its handlers throws, and when the scan fails and the actor cannot make that
 * its result: it has no exception handler, or has answered. A handler that answers the call has found its entry, and
 * closes the scan.
 *
 * <p>Thread: as the scan.
 */
final class TurnScan implements EntryStream {
  private final EntryStream scan;
  private final TurnPages pages;
  private final OpenOperations operations;
  private final FinalEvent<Throwable> failure = new FinalEvent<>(null);
  private volatile boolean hasExceptionHandler;

  TurnScan(EntryStream scan, TurnPages pages, OpenOperations operations) {
    this.scan = scan;
    this.pages = pages;
    this.operations = operations;
    scan.exceptionHandler(cause -> {
      if (hasExceptionHandler) {
        failUnlessHandled(cause);
      } else { // the reader may set its exception handler next
        operations.watchStep(CallerContext.later(Vertx.currentContext(), Future.succeededFuture()))
            .onSuccess(now -> {
              if (!hasExceptionHandler) {
                operations.fail(cause);
              }
            });
      }
      failure.happen(cause);
    });
  }

  private void failUnlessHandled(Throwable cause) {
    if (!hasExceptionHandler || operations.isAnswered()) {
      operations.fail(cause);
    }
  }

  @Override
  public EntryStream exceptionHandler(Handler<Throwable> handler) {
    hasExceptionHandler |= handler != null;
    failure.setHandler(operations.guard(handler));
    return this;
  }

  @Override
  public EntryStream handler(Handler<Entry> handler) {
    Handler<Entry> guarded = operations.guard(handler);
    scan.handler(handler == null ? null : entry -> {
      boolean wasAnswered = operations.isAnswered();
      pages.noteRead();
      guarded.handle(entry);
      if (!wasAnswered && operations.isAnsweredByThisThread()) { // another thread may answer while a handler awaits
        scan.close();
      }
    });
    return this;
  }

  @Override
  public EntryStream endHandler(Handler<Void> handler) {
    scan.endHandler(operations.guard(handler));
    return this;
  }

  @Override
  public <T> ReadStream<T> map(Function<Entry, T> mapping) {
    Objects.requireNonNull(mapping, "mapping");
    return EntryStream.super.map(entry -> {
      try {
        return Objects.requireNonNull(mapping.apply(entry), "the function returned null");
      } catch (RuntimeException e) { // the mapped stream passes it to the exception handler
        failUnlessHandled(e);
        throw e;
      }
    });
  }

  @Override
  public EntryStream pause() {
    scan.pause();
    return this;
  }

  @Override
  public EntryStream resume() {
    scan.resume();
    return this;
  }

  @Override
  public EntryStream fetch(long amount) {
    scan.fetch(amount);
    return this;
  }

  @Override
  public Future<Void> close() {
    return operations.watch(scan.close());
  }

  /** An iterator whose steps are operations of its turn. */
  record Steps(EntryIterator iterator, OpenOperations operations) implements EntryIterator {
    @Override
    public Future<Entry> next() {
      return operations.watch(iterator.next());
    }

    @Override
    public EntryIterator seek(Buffer key) {
      iterator.seek(key);
      return this;
    }

    @Override
    public Future<Void> close() {
      return operations.watch(iterator.close());
    }
  }
}
