package io.borough.impl.flow;

import io.borough.Entry;
import io.borough.EntryStream;
import io.borough.ItemStream;
import io.borough.impl.error.Failures;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.streams.ReadStream;
import java.util.Objects;
import java.util.function.Function;

/**
 * A scan whose entries a function turns into something else.
 *
 * <p>Thread: as the scan.
 */
public final class MappedStream<T> implements ItemStream<T>, Releasable {
  private final EntryStream entries;
  private final Function<Entry, T> mapping;
  private Handler<Throwable> exceptionHandler; // guarded by this, as the next
  private RuntimeException unheard; // the function's failure until a handler receives it

  public MappedStream(EntryStream entries, Function<Entry, T> mapping) {
    this.entries = entries;
    this.mapping = Objects.requireNonNull(mapping, "mapping");
  }

  @Override
  public ReadStream<T> handler(Handler<T> handler) {
    if (handler == null) {
      entries.close(); // nobody reads on: the snapshot is not needed any more
      return this;
    }
    entries.handler(entry -> {
      T mapped;
      try {
        mapped = Objects.requireNonNull(mapping.apply(entry), "the function returned null");
      } catch (RuntimeException e) { // the application's function
        fail(e);
        return;
      }
      handler.handle(mapped);
    });
    return this;
  }

  @Override
  public Future<Void> close() {
    return entries.close();
  }

  @Override
  public void release(Throwable cause) {
    close();
  }

  @Override
  public boolean isReusable() {
    return true; // a scan holds nothing until it has a handler
  }

  @Override
  public ReadStream<?> wrapped() {
    return entries;
  }

  private void fail(RuntimeException cause) {
    entries.close().onComplete(done -> { // calls no handler any more
      Handler<Throwable> failed;
      synchronized (this) {
        failed = exceptionHandler;
        unheard = failed == null ? cause : null;
      }
      if (failed != null) {
        failed.handle(PullStream.failureOf(cause));
      } else {
        UncaughtInReaders.tell(Vertx.currentContext(), cause);
        PullStream.report(Vertx.currentContext(), Failures.of(cause));
      }
    });
  }

  @Override
  public ReadStream<T> exceptionHandler(Handler<Throwable> handler) {
    RuntimeException before;
    synchronized (this) {
      exceptionHandler = handler;
      before = handler == null ? null : unheard;
      unheard = handler == null ? unheard : null;
    }
    entries.exceptionHandler(handler);
    if (before != null) { // as when collect() is called on another thread than the scan's
      handler.handle(PullStream.failureOf(before));
    }
    return this;
  }

  @Override
  public ReadStream<T> endHandler(Handler<Void> handler) {
    entries.endHandler(handler);
    return this;
  }

  @Override
  public ReadStream<T> pause() {
    entries.pause();
    return this;
  }

  @Override
  public ReadStream<T> resume() {
    entries.resume();
    return this;
  }

  @Override
  public ReadStream<T> fetch(long amount) {
    entries.fetch(amount);
    return this;
  }
}
