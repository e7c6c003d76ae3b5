package io.borough.impl.flow;

import static io.borough.impl.invariant.Invariants.broken;
import static io.borough.impl.invariant.Invariants.onThreadOf;

import io.borough.ItemStream;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.async.HandlerStrands;
import io.borough.impl.async.SerialRunner;
import io.borough.impl.error.Failures;
import io.borough.impl.log.EscapingLog;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.streams.ReadStream;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * The base of every read stream that keeps its own demand. It holds the handlers and the demand, and delivers elements
 * in order, as far as there is demand, and never from within the handler. The stream flows once it has a handler,
 * unless it was paused. Its end or its failure is reported once, also to a handler that is set later.
 * A reader that has paused after an element gets the end only when it asks for more.
 * A handler that throws fails the stream, so that no element and no end follows one that was not handled.
 *
 * <p>A subclass holds the elements. It implements {@link #poll} and {@link #advance}, and calls {@link #deliver} when
 * its source has answered. It also decides what a removed handler means: see {@link #readerLeft}.
 *
 * <p>Thread: the reader may call from any thread; its handlers and demand take effect at once, though an element that
 * is being delivered may still arrive. Handlers and the subclass's hooks run on the context. A stream without a context
 * runs them on the threads that call it, one at a time.
 *
 * @param <T> the elements
 * @param <S> the type that the fluent methods return; the subclass must be of that type
 */
public abstract class PullStream<T, S extends ReadStream<T>> implements ItemStream<T>, Releasable {
  private static final EscapingLog LOG = new EscapingLog(PullStream.class);

  private final Context context; // or null
  private final SerialRunner serial; // in place of a context
  private final AtomicLong demand = new AtomicLong(Demand.UNBOUNDED);
  private final FinalEvent<Void> end;
  private final FinalEvent<Throwable> failure;
  private volatile Handler<T> handler;
  private volatile boolean hadHandler;
  private volatile boolean handlerRemoved;
  private volatile boolean exceptionHandlerRemoved;
  private volatile boolean wrapperReleased; // since the last handler was set
  private volatile boolean published;
  private volatile boolean hadElement;
  private volatile boolean busy; // the reader has paused after an element, and has not asked for more
  private volatile BlockingReader<T> blocking; // or null
  private boolean delivering; // this and the following fields belong to the context
  private boolean changed; // during the present delivery
  private boolean exhausted; // only the end is left
  private boolean done;

  /**
   * Creates a stream with unbounded demand.
   *
   * @param context on which handlers run, or null for the calling thread
   */
  protected PullStream(Context context) {
    this.context = context;
    this.serial = context == null ? new SerialRunner() : null;
    this.end = new FinalEvent<>(this.context);
    this.failure = new FinalEvent<>(this.context);
  }

  /** Returns the context for a stream that reads another one: that stream's, or else the current one or null. */
  protected static Context contextFor(ReadStream<?> source) {
    return source instanceof PullStream<?, ?> own && own.context != null ? own.context : Vertx.currentContext();
  }

  /** Tells a source, on its context, that a further part of its last element was read. */
  protected static void reportProgress(ReadStream<?> source) {
    if (source instanceof PullStream<?, ?> own) {
      own.readerProgressed();
    }
  }

  // What a subclass implements

  /** Removes and returns the next element, or returns null when none is ready. Called only when one is wanted. */
  protected abstract T poll();

  /**
   * Asks the source for more, or ends the stream. Called whenever no further element can be delivered for now, with or
   * without demand, until the stream is done. The source may answer within this call.
   */
  protected abstract void advance();

  /**
   * Releases the source, because the handler or {@link #poll} has thrown. The stream is done, and its reader gets the
   * failure next. Also called when the handler has closed the stream before it threw, and by {@link #stop}.
   */
  protected void aborted(BoroughException cause) {
    // some streams hold nothing but memory
  }

  /** Ends the stream silently and releases its source, because the reader has called {@link #close}. */
  protected void closed() {
    stop(ErrorCode.STREAM_RESET.failure("the reader gave the stream up"));
  }

  /** Called after the handler's call for an element, also when it has thrown. */
  protected void delivered(T element) {
    // most streams have nothing to account for
  }

  /**
   * Called when the handler of a flowing stream was removed, as a pipe does when it ends, and the same task has set no
   * other one. Never called without a context. By default the stream waits for another handler.
   */
  protected void readerLeft() {
    // the elements stay
  }

  /**
   * Called, perhaps several times, when a task has left the stream {@linkplain #isDetached detached}, as pipes and the
   * bindings of RxJava and Mutiny do when they give a stream up.
   */
  protected void readerDetached() {
    // the elements stay
  }

  /** Reports a failure that no exception handler of this stream takes. */
  protected void reportUnhandled(Throwable cause) {
    report(context, cause);
  }

  /** Called by {@link #reportProgress}. */
  protected void readerProgressed() {
    // only the streams of a request have an idle timeout
  }

  /** Returns the handler that gets the next element, or null when the element must wait. */
  protected Handler<T> reader() {
    return handler;
  }

  /** Called on the reader's thread when it has changed its handler or its demand. Delivers as soon as possible. */
  protected void scheduleDelivery() {
    run(this::deliver);
  }

  // What a subclass calls, on the context

  /** Delivers what is ready and wanted, and then calls {@link #advance}. */
  protected final void deliver() {
    assert context == null || onThreadOf(context);
    if (delivering) { // called by the handler or by a source that answers at once: the loop below goes on
      changed = true;
      return;
    }
    delivering = true;
    try {
      do {
        deliverReady();
        changed = false;
        if (exhausted) {
          emitEnd();
        } else if (!done) {
          advance();
        }
      } while (changed && !done);
    } finally {
      delivering = false;
    }
  }

  private void deliverReady() {
    while (!done && demand.get() > 0) {
      Handler<T> reader = reader();
      T element = null;
      try {
        element = reader == null ? null : poll();
        if (element == null) {
          return;
        }
        handOver(element, reader);
      } catch (Throwable e) { // the application's handler or codec
        abort(e);
      }
      if (element != null) {
        delivered(element);
      }
    }
  }

  private void handOver(T element, Handler<T> reader) {
    assert isUnreported("an element");
    assert !exhausted || broken("a stream delivers an element after its last one");
    if (!hadElement) {
      hadElement = true;
    }
    if (demand.get() != Demand.UNBOUNDED) {
      demand.updateAndGet(Demand::minusOne);
    }
    if (context == null) {
      reader.handle(element);
    } else {
      Contexts.call(context, () -> {
        try {
          reader.handle(element); // may wait on a virtual thread: other tasks then find the stream delivering
        } finally {
          HandlerStrands.rejoin(context);
        }
        return null;
      });
    }
  }

  /** Checks that the reader has got neither the end nor a failure. */
  private boolean isUnreported(String next) {
    assert !end.hasHappened() || broken(next + " follows the end of a stream");
    assert !failure.hasHappened() || broken(next + " follows the failure of a stream");
    return true;
  }

  private boolean reportFailure(Throwable cause) {
    assert isUnreported("a failure");
    return failure.happen(cause);
  }

  /** Returns what the application's code has thrown. Only a rejection that it has made itself says nothing was done. */
  static BoroughException failureOf(Throwable thrown) {
    BoroughException failure = Failures.of(thrown);
    return failure.getCause() == thrown ? Failures.received(failure) : failure;
  }

  private void abort(Throwable thrown) {
    BoroughException cause = failureOf(thrown);
    boolean wasDone = done;
    done = true;
    aborted(cause);
    if (wasDone || !reportFailure(cause)) {
      UncaughtInReaders.tell(context, thrown);
      reportUnhandled(cause);
    }
  }

  /** Passes a failure that no handler of a stream takes to the context's handler, or logs it without a context. */
  public static void report(Context context, Throwable cause) {
    if (IdleReset.is(cause)) {
      return;
    }
    if (context == null) {
      LOG.warn("A stream has failed, and has no exception handler", cause);
    } else {
      Contexts.reportException(context, cause);
    }
  }

  /** Returns a future that completes as another one does, in a later task of the current context if there is one. */
  public static Future<Void> forCaller(Future<Void> outcome) {
    return CallerContext.returning(outcome);
  }

  /** Calls a handler in a later task of a context, or at once if the context is null. Reports what it throws. */
  public static <E> void callLater(Context context, Handler<E> handler, E event) {
    if (context != null) {
      CallerContext.runLater(context, () -> handler.handle(event));
      return;
    }
    try {
      handler.handle(event);
    } catch (RuntimeException e) {
      report(null, e);
    }
  }

  /** Reports the end, unless the stream is done. A reader that has paused after an element gets it when it goes on. */
  protected final void emitEnd() {
    exhausted = true;
    if (!done && (published || !busy || demand.get() > 0)) {
      done = true;
      assert isUnreported("the end");
      end.happen(null);
    }
  }

  /** Reports a failure, unless the stream is done. Elements that the subclass still holds are never delivered. */
  protected final void emitFailure(Throwable cause) {
    if (!done) {
      done = true;
      reportFailure(cause);
    }
  }

  /**
   * As {@link #emitFailure}; while there is no exception handler, the context's handler gets the failure too. It does
   * not if the reader has left: {@link #readerLeft} comes in a later task, which a failure may precede.
   */
  protected final void emitFailureOrReport(Throwable cause) {
    if (!done) {
      done = true;
      if (!reportFailure(cause) && !flowsUnread()) {
        reportUnhandled(cause);
      }
    }
  }

  /** As {@link #emitFailureOrReport}, but the reader may set its exception handler until the present task ends. */
  protected final void emitFailureOrReportLater(Throwable cause) {
    emitFailure(cause);
    if (context != null) {
      runLater(() -> {
        if (hasHandler() && !hasExceptionHandler() && !exceptionHandlerRemoved) {
          reportUnhandled(cause);
        }
      });
    }
  }

  /** Ends the stream without calling any handler. */
  protected final void endSilently() {
    done = true;
  }

  /** Ends the stream without calling any handler and releases its source, unless the stream is done. */
  protected final void stop(Throwable cause) {
    if (!done) {
      done = true;
      aborted(Failures.of(cause));
      if (blocking != null) {
        blocking.end(cause);
      }
    }
  }

  /** Returns whether the stream has ended in any way. */
  protected final boolean isDone() {
    return done;
  }

  // What a subclass calls on any thread

  /** Returns whether there is a handler and demand. */
  protected final boolean isWanted() {
    return handler != null && demand.get() > 0;
  }

  /**
   * Returns whether the reader is ready for the end. One that pauses while it works on the last element is not, but a
   * subscriber of Reactive Streams need not request the end.
   */
  protected final boolean wantsEnd() {
    return published || demand.get() > 0;
  }

  /**
   * Returns whether the reader has removed its handler and its exception handler while the stream is not paused, or was
   * a wrapper that is {@linkplain Sources#RELEASED released}.
   */
  protected final boolean isDetached() {
    return wrapperReleased || handlerRemoved && exceptionHandlerRemoved && demand.get() > 0;
  }

  protected final long demand() {
    return demand.get();
  }

  protected final boolean hasHandler() {
    return handler != null;
  }

  /** Returns whether the reader is a {@link #blockingStream} that no thread has begun to read. */
  protected final boolean awaitsBlockingReader() {
    return blocking != null && !blocking.hasBegun();
  }

  protected final boolean hadHandler() {
    return hadHandler;
  }

  protected final boolean hasExceptionHandler() {
    return failure.hasHandler();
  }

  /**
   * Runs a task on the context: at once when the calling thread is on it.
   *
   * @return false when the context takes no more tasks; then it has no handlers to call either
   */
  protected final boolean run(Runnable task) {
    if (context != null) {
      return CallerContext.run(context, task);
    }
    serial.run(task);
    return true;
  }

  /** As {@link #run}, but never within another task. */
  protected final boolean runLater(Runnable task) {
    if (context != null) {
      return CallerContext.runLater(context, task);
    }
    serial.runLater(task);
    return true;
  }

  /**
   * Delivers after the present task, for a {@link #scheduleDelivery} that lets the reader set all its handlers first.
   *
   * @return false when the context takes no more tasks
   */
  protected final boolean deliverLater() {
    if (Contexts.inThread(context) && delivering) {
      changed = true;
      return true;
    }
    return CallerContext.runLater(context, this::deliver);
  }

  // What the reader calls

  @Override
  public S handler(Handler<T> next) {
    handler = next;
    handlerRemoved = next == null;
    if (next != null) {
      hadHandler = true;
      wrapperReleased = false;
    }
    return readerChanged();
  }

  @Override
  public S pause() {
    busy = hadElement;
    demand.set(0);
    return self();
  }

  @Override
  public final S resume() {
    return fetch(Demand.UNBOUNDED);
  }

  @Override
  public S fetch(long amount) {
    Demand.check(amount);
    demand.accumulateAndGet(amount, Demand::plus);
    if (amount > 0) {
      busy = false;
    }
    return readerChanged();
  }

  @Override
  public final S endHandler(Handler<Void> next) {
    end.setHandler(next);
    return self();
  }

  @Override
  public S exceptionHandler(Handler<Throwable> next) {
    if (next == Sources.RELEASED) {
      wrapperReleased = true;
    } else {
      exceptionHandlerRemoved = next == null;
      failure.setHandler(next);
    }
    checkDetached();
    return self();
  }

  @Override
  public Future<Void> close() {
    if (blocking != null) {
      blocking.closed();
    }
    Promise<Void> finished = Promise.promise();
    boolean accepted = run(() -> {
      try {
        closed();
      } finally {
        finished.complete();
      }
    });
    return accepted ? forCaller(finished.future()) : Future.succeededFuture();
  }

  @Override
  public void release(Throwable cause) {
    close();
  }

  @Override
  public Stream<T> blockingStream() {
    blocking = new BlockingReader<>(this);
    return blocking.open();
  }

  @Override
  public Flow.Publisher<T> toPublisher() {
    published = true;
    return ItemStream.super.toPublisher();
  }

  private void checkDetached() {
    if (isDetached()) {
      runLater(() -> {
        if (!done && isDetached()) {
          readerDetached();
        }
      });
    }
  }

  private S readerChanged() {
    checkDetached();
    if (context != null && flowsUnread()) {
      CallerContext.runLater(context, () -> {
        if (!done && flowsUnread()) {
          readerLeft();
        }
      });
    }
    scheduleDelivery();
    return self();
  }

  private boolean flowsUnread() {
    return hadHandler && handler == null && demand.get() > 0;
  }

  @SuppressWarnings("unchecked") // see the type parameter
  private S self() {
    return (S) this;
  }
}
