package io.borough;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.stream.PullStream;
import io.vertx.core.Context;
import io.vertx.core.Handler;
import io.vertx.core.streams.ReadStream;
import java.util.ArrayDeque;

/**
 * A stream whose elements wait until its reader wants them. The end, or the failure, comes after them, with or
 * without demand. A reader that removes its exception handler, or the handler of a flowing stream, abandons it.
 *
 * <p>Thread: any, if there is a context; its handlers are called there. Otherwise one thread at a time.
 *
 * @param <E> what waits
 * @param <T> what the reader gets
 */
abstract class QueuedStream<E, T> extends PullStream<T, ReadStream<T>> {
  private final ArrayDeque<E> waiting = new ArrayDeque<>();
  private boolean ended; // gets nothing more
  private BoroughException failure; // why it has ended before all was read; otherwise null

  QueuedStream(Context context) {
    super(context);
  }

  /** Turns what has waited into what the reader gets. A {@link BoroughException} fails the stream. */
  abstract T open(E next);

  /** Called when nothing waits and the reader wants more. */
  void wanted() {
    // whoever adds elements does so when there are some
  }

  /** Called once when the stream has ended by a failure or because its reader has abandoned it. */
  abstract void released();

  // For subclasses, on the stream's context

  final boolean hasEnded() {
    return ended;
  }

  /** Adds an element, and delivers it if it is wanted. */
  final void add(E next) {
    if (!ended) {
      waiting.add(next);
      deliver();
    }
  }

  /** Ends the stream after what waits. */
  final void end(BoroughException cause) {
    if (!ended) {
      ended = true;
      failure = cause;
      deliver();
    }
  }

  /** Fails the stream at once: what waits is dropped. */
  final void fail(BoroughException cause) {
    waiting.clear();
    failure = cause;
    if (!ended) {
      ended = true;
      released();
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
    if (failure != null) {
      emitFailure(failure);
    } else if (ended) {
      emitEnd();
    } else if (isWanted()) {
      wanted();
    }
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
    if (next == null) { // Vert.x's pipes and Borough's streams abandon a source in this way
      run(this::readerLeft);
    }
    return this;
  }
}
