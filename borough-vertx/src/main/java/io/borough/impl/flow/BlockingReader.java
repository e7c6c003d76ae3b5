package io.borough.impl.flow;

import io.borough.ItemStream;
import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Reads a stream for a thread that may block. It waits by {@link Future#await}, so a turn's timeout and an undeployment
 * end the wait as they end any other. Vert.x's own iterator leaves its context's queue for good when it is interrupted,
 * and waits for ever for a stream that is paused or closed.
 *
 * <p>Thread: one reader at a time, beside the stream's handlers; the lock guards the fields.
 */
public final class BlockingReader<T> extends Spliterators.AbstractSpliterator<T> {
  private static final int MAX_WAITING = 16;

  private final ItemStream<T> source;
  private final Queue<T> waiting = new ArrayDeque<>();
  private Promise<Void> arrival; // null unless the reader waits
  private int owed; // the items that were read and are not fetched again yet
  private boolean ended;
  private Throwable failure; // or null
  private volatile boolean begun;

  public BlockingReader(ItemStream<T> source) {
    super(Long.MAX_VALUE, Spliterator.ORDERED | Spliterator.NONNULL);
    this.source = source;
  }

  /** Takes the source over. Closing the result closes the source. */
  public Stream<T> open() {
    source.pause();
    source.exceptionHandler(this::end);
    source.endHandler(end -> end(null));
    source.handler(this::add);
    source.fetch(MAX_WAITING);
    return StreamSupport.stream(this, false).onClose(() -> {
      closed();
      source.close();
    });
  }

  /** Returns whether a thread has asked for an item. */
  boolean hasBegun() {
    return begun;
  }

  /** Fails the reader unless the source has ended, because a source that is closed calls no handler. */
  void closed() {
    end(ErrorCode.STREAM_RESET.failure("the stream was closed before its end"));
  }

  private void add(T item) {
    synchronized (this) {
      if (!ended) {
        waiting.add(Sources.keep(source, item));
      }
    }
    wake();
  }

  /** Ends the reader after the items that wait, with a failure or with null. */
  void end(Throwable cause) {
    synchronized (this) {
      failure = ended ? failure : cause;
      ended = true;
    }
    wake();
  }

  private void wake() {
    Promise<Void> awaited;
    synchronized (this) {
      awaited = arrival;
      arrival = null;
    }
    if (awaited != null) {
      awaited.complete();
    }
  }

  @Override
  public boolean tryAdvance(Consumer<? super T> action) {
    begun = true;
    Future<Void> event = nextEvent();
    if (!event.succeeded()) {
      event.await();
    }
    T item;
    synchronized (this) {
      item = waiting.poll();
    }
    if (item == null) {
      return false;
    }
    if (++owed == MAX_WAITING / 2) {
      owed = 0;
      source.fetch(MAX_WAITING / 2);
    }
    action.accept(item);
    return true;
  }

  /** Succeeds when an item waits or the source has ended, and fails when its failure is next. */
  private synchronized Future<Void> nextEvent() {
    if (!waiting.isEmpty() || ended && failure == null) {
      return Future.succeededFuture();
    } else if (ended) {
      return CallerContext.awaited(Future.failedFuture(failure));
    }
    arrival = Promise.promise();
    return CallerContext.awaited(arrival.future().compose(arrived -> nextEvent()));
  }
}
