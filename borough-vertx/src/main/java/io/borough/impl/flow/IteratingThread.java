package io.borough.impl.flow;

import io.borough.error.ErrorCode;
import io.borough.impl.async.Contexts;
import io.borough.impl.log.EscapingLog;
import io.vertx.core.Closeable;
import io.vertx.core.Completable;
import io.vertx.core.Context;
import java.lang.ref.Cleaner;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Runs the application's iterator for an {@link IteratedStream}, on one virtual thread from the first request to the
 * closing. So the iterator may block, and may hold locks and thread-local values. The thread has no context, and
 * therefore finds no turn.
 *
 * <p>While nothing is requested, the thread holds its stream only weakly. The source is closed when nobody holds it.
 *
 * <p>Thread: any; the lock guards the fields.
 */
final class IteratingThread<T> implements Closeable {
  private static final EscapingLog LOG = new EscapingLog(IteratingThread.class);
  private static final Cleaner DROPPED = Cleaner.create();

  private final WeakReference<IteratedStream<T>> stream;
  private final Source<T> source;
  private final AutoCloseable resource; // or null
  private final Context verticle; // or null
  private final ClassLoader classLoader = Thread.currentThread().getContextClassLoader();
  private Cleaner.Cleanable watch; // null while there is nothing to close
  private Thread thread; // null until it is needed
  private IteratedStream<T> requester; // null while nothing is requested
  private int requested;
  private List<T> items = new ArrayList<>(0);
  private boolean iterating; // the thread is in the iterator, and may be interrupted
  private boolean finished;
  private Throwable failure; // of the iterator, or why it is given up; otherwise null

  /** The application's items. */
  interface Source<T> {
    /**
     * Gives all items to the taker.
     *
     * @param taker blocks to hold the items up, and throws to stop them
     * @param closer takes an iterator that must be closed afterwards
     */
    void forEach(Consumer<T> taker, Consumer<AutoCloseable> closer);
  }

  /** The items since the last batch. The last batch has the failure, if there is one. */
  record Batch<T>(List<T> items, boolean isLast, Throwable failure) {}

  /** Leaves the source's loop. */
  private static final class GivenUp extends RuntimeException {
    private static final long serialVersionUID = 1L;

    GivenUp() {
      super("the stream's reader has left", null, true, false);
    }
  }

  /**
   * Starts no thread yet.
   *
   * @param resource is closed after the source's loop, or in its place; may be null
   * @param verticle whose undeployment fails the stream; may be null
   */
  IteratingThread(IteratedStream<T> stream, Source<T> source, AutoCloseable resource, Context verticle) {
    this.stream = new WeakReference<>(stream);
    this.source = source;
    this.resource = resource;
    this.verticle = verticle;
    if (resource != null) {
      watch(stream);
    }
  }

  private synchronized void watch(IteratedStream<T> held) {
    if (watch == null) {
      watch = DROPPED.register(held, () -> cancel(new GivenUp()));
    }
  }

  /** Asks for more items, after all that were requested have been taken. */
  synchronized void request(int count) {
    requested = count;
    requester = stream.get();
    watch(requester);
    proceed();
  }

  synchronized Batch<T> take() {
    Batch<T> batch = new Batch<>(items, finished, failure);
    items = new ArrayList<>(0);
    return batch;
  }

  /** Interrupts the iterator, and has the thread close it. */
  synchronized void cancel(Throwable cause) {
    if (failure == null && !finished) {
      failure = cause;
      if (iterating) {
        thread.interrupt();
      } else if (thread != null || resource != null) {
        proceed();
      }
    }
  }

  /** Called when the verticle is undeployed. */
  @Override
  public void close(Completable<Void> completion) {
    cancel(ErrorCode.STOPPED.failure("the verticle that has made the stream was undeployed"));
    completion.succeed();
  }

  private void proceed() {
    if (thread != null) {
      LockSupport.unpark(thread);
      return;
    }
    thread = Thread.ofVirtual().name("borough-iterator").inheritInheritableThreadLocals(false).unstarted(this::run);
    thread.setContextClassLoader(classLoader);
    thread.start();
  }

  // The thread

  private void run() {
    Throwable thrown = null;
    AtomicReference<AutoCloseable> iterator = new AtomicReference<>(() -> { });
    try (AutoCloseable _ = resource; AutoCloseable _ = () -> iterator.get().close()) {
      iterate(iterator::set);
    } catch (Throwable e) { // whatever the application's code throws
      thrown = e;
    }
    if (thrown instanceof GivenUp && thrown.getSuppressed().length > 0) {
      LOG.warn("The source of a stream could not be closed after its reader had left", thrown.getSuppressed()[0]);
    }
    synchronized (this) {
      finished = true;
      failure = failure != null ? failure : thrown;
      watch.clean();
    }
    wakeStream();
  }

  private void iterate(Consumer<AutoCloseable> closer) {
    if (verticle != null && !Contexts.isClosed(verticle)) {
      Contexts.addCloseHook(verticle, this);
    }
    try {
      enterIterator();
      source.forEach(this::give, closer);
    } finally {
      leaveIterator();
      if (verticle != null) {
        Contexts.removeCloseHook(verticle, this);
      }
    }
  }

  private synchronized void enterIterator() {
    if (failure != null) {
      throw new GivenUp();
    }
    iterating = true;
  }

  /** An interrupt is meant for a wait in the iterator, and would break the closing. */
  private synchronized void leaveIterator() {
    iterating = false;
    Thread.interrupted();
  }

  private void give(T item) {
    leaveIterator();
    T kept = Sources.keep(Objects.requireNonNull(item, "a stream has no nulls"));
    while (!mayGive()) {
      LockSupport.park(this);
    }
    if (add(kept)) {
      Thread.yield(); // an iterator that computes more slowly than it is read would never free its carrier
    }
    enterIterator();
  }

  private synchronized boolean mayGive() {
    if (failure != null) {
      throw new GivenUp();
    }
    return requested > 0;
  }

  /** Returns whether the stream had taken all earlier items. */
  private boolean add(T item) {
    IteratedStream<T> reader;
    synchronized (this) {
      items.add(item);
      reader = items.size() == 1 ? requester : null;
      if (--requested == 0) {
        requester = null;
      }
    }
    if (reader != null && !reader.wake()) {
      cancel(ErrorCode.STOPPED.failure("the context of the stream has ended"));
    }
    return reader != null;
  }

  private void wakeStream() {
    IteratedStream<T> reader = stream.get();
    if (reader != null) {
      reader.wake();
    }
  }
}
