package io.borough.impl.flow;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.vertx.core.Context;
import io.vertx.core.Handler;
import io.vertx.core.streams.ReadStream;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * A stream whose elements wait until its reader wants them. The end, or the failure, comes after them.
 * A reader that removes the handler of a flowing stream abandons it.
 *
 * <p>Thread: as {@link PullStream}.
 *
 * @param <E> what waits
 * @param <T> what the reader gets
 */
public abstract class QueuedStream<E, T> extends PullStream<T, ReadStream<T>> {
  private final ArrayDeque<E> waiting = new ArrayDeque<>();
  private final Queue<Runnable> posted = new ConcurrentLinkedQueue<>(); // what the source was asked for
  private boolean ended; // gets nothing more
  private Throwable failure; // why it has ended before all was read; otherwise null

  protected QueuedStream(Context context) {
    super(context);
  }

  /** Turns what has waited into what the reader gets. A {@link BoroughException} fails the stream. */
  protected abstract T open(E next);

  /** Called for each element that has waited, and that the reader will not get. */
  protected void dropped(E element) {
    // most elements hold nothing that must be freed
  }

  /** Called when nothing waits, with or without demand. */
  protected void refill() {
    // whoever adds elements does so when there are some
  }

  /** Called once when the stream has ended by a failure or because its reader has abandoned it. */
  protected abstract void released(Throwable cause);

  /**
   * Returns whether the stream is a service's result. Such a stream ends also without a handler or demand, and a reader
   * that removes its exception handler abandons it. Other streams do neither, so that a request that one node has
   * refused can take them to another node.
   */
  protected boolean isResult() {
    return false;
  }

  /** Has the context handle an event of the source after the former ones, whichever threads they came from. */
  protected final void post(Runnable event) {
    posted.add(event);
    run(() -> posted.remove().run());
  }

  // For the stream's producer, on the stream's context

  protected final boolean hasEnded() {
    return ended;
  }

  /** Adds an element, and delivers it if it is wanted. */
  public final void add(E next) {
    if (!ended) {
      waiting.add(next);
      deliver();
    }
  }

  /** Ends the stream after what waits. */
  public final void end(Throwable cause) {
    if (!ended) {
      ended = true;
      failure = cause;
      deliver();
    }
  }

  /** Fails the stream at once: what waits is dropped. */
  public final void fail(Throwable cause) {
    waiting.forEach(this::dropped);
    waiting.clear();
    failure = cause;
    if (!ended) {
      ended = true;
      released(cause);
    }
    deliver();
  }

  @Override
  protected final T poll() {
    try {
      return waiting.isEmpty() ? null : open(waiting.poll());
    } catch (BoroughException e) {
      fail(e);
      return null;
    }
  }

  @Override
  protected final void aborted(BoroughException cause) {
    fail(cause);
  }

  @Override
  protected final void advance() {
    if (!waiting.isEmpty()) {
      return;
    }
    if (!ended) {
      refill();
    } else if (failure == null) {
      if (isResult() || hadHandler() && wantsEnd()) {
        emitEnd();
      }
    } else if (isResult()) {
      emitFailure(failure);
    } else if (hadHandler()) {
      emitFailureOrReportLater(failure);
    }
  }

  @Override
  public final void release(Throwable cause) {
    run(() -> stop(cause));
  }

  @Override
  protected final void readerDetached() {
    readerLeft();
  }

  @Override
  protected final void readerLeft() {
    if (!ended) {
      fail(ErrorCode.STREAM_RESET.failure("its reader has let it go"));
    }
  }

  @Override
  public final ReadStream<T> exceptionHandler(Handler<Throwable> next) {
    super.exceptionHandler(next);
    if (next == null && isResult()) {
      run(this::readerLeft);
    }
    return this;
  }
}
