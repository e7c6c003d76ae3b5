package io.borough;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.impl.flow.ChannelReader;
import io.borough.impl.flow.PullStream;
import io.borough.impl.flow.SourceClaim;
import io.borough.impl.flow.Sources;
import io.borough.impl.flow.WriteQueue;
import io.borough.impl.flow.WriteQueue.Write;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A stream to write to, whose items come out of its {@linkplain #reader() reader} in their order.
 *
 * <pre>{@code
 * Channel<Ack> acks = Channel.create();
 * Payload reply = Payload.of(null).items("body", Ack.class, acks.reader());
 * acks.write(new Ack(1));
 * acks.end();
 * }</pre>
 *
 * <p>A handler that writes for its partition takes its channel from {@link Request#channel}. Such a channel counts
 * against its node's memory, and is full sooner when that runs short.
 *
 * <p>A writer keeps to the reader's pace by {@link #writeAll(Iterable)}, by awaiting each write, or by
 * {@link #writeQueueFull} and {@link #drainHandler}, as a pipe does. The queue is full with 256 items, or with 1 MiB of
 * buffers or strings. A writer that goes on regardless fails the channel with {@code OVERLOADED} when 16,384 further
 * items or 64 MiB wait.
 *
 * <p>A channel that has failed takes no further item, so the reader never gets a stream with a hole. When the reader
 * gives up, the open writes, all later ones and the end fail, and the exception handler is called.
 *
 * <p>Thread: any, also several at once. A future completes on its caller's context, and a handler runs on the context
 * on which it was set. Without such a context they may run on the reader's thread.
 *
 * @param <T> the items, which the reader gets as they are, unless they are buffers
 */
public final class Channel<T> implements ItemSink<T> {
  private static final WriteQueue.Limits LIMITS = new WriteQueue.Limits(256, 16_384, 64 << 20, true,
      "the channel has ended", (items, bytes) -> items + " items wait for the channel's reader: pass them to"
          + " writeAll(items), or stop writing while writeQueueFull() is true");

  private final Promise<Void> outcome = Promise.promise(); // succeeds when the reader has taken all items

  // The queue's lock guards the fields below. No handler is called and no promise is completed while it is held.
  private final WriteQueue<T> queue = new WriteQueue<>(LIMITS, null);
  private Listener<Throwable> failureListener;
  private Reader reader; // null until it is asked for
  private boolean waking; // a task is on its way to the reader

  /** A handler, and the context on which it was set or null. */
  private record Listener<E>(Handler<E> handler, Context context) {
    static <E> Listener<E> of(Handler<E> handler) {
      return handler == null ? null : new Listener<>(handler, Vertx.currentContext());
    }

    static <E> void call(Listener<E> listener, E event) {
      if (listener != null) {
        PullStream.callLater(listener.context, listener.handler, event);
      }
    }
  }

  private Channel() {}

  /**
   * Makes an empty channel.
   *
   * @param <T> the items
   * @return a channel that takes writes at once
   */
  public static <T> Channel<T> create() {
    return new Channel<>();
  }

  /**
   * Returns the reading end. The reader gives up by closing it, or by removing the handlers while it flows.
   *
   * @return always the same stream, whose handlers run on the context of the first call
   */
  public ItemStream<T> reader() {
    Reader only;
    synchronized (queue) {
      if (reader == null) {
        reader = new Reader();
      }
      only = reader;
    }
    wake();
    return only;
  }

  /**
   * Adds an item.
   *
   * @param item null fails the channel with {@code INVALID_ARGUMENT}. A buffer is copied
   * @return completes when the reader has taken the item, so send the reader's payload before you await it. A payload
   *     takes items as far as its receiver has room for them. Fails if the reader gives up first, if the channel has
   *     failed, and with {@code INVALID_ARGUMENT} after {@link #end()}
   */
  @Override
  public Future<@Nullable Void> write(T item) {
    Write<T> write = new Write<>(Sources.keep(item), bytesOf(item), Promise.promise());
    Throwable refusal;
    boolean failsNow;
    synchronized (queue) {
      refusal = item == null && queue.isOpen()
          ? Failures.received(ErrorCode.INVALID_ARGUMENT.failure("a stream has no nulls")) : queue.offer(write);
      failsNow = refusal != null && queue.refuse(refusal);
    }
    if (failsNow) {
      informWriter(refusal);
    }
    wake();
    return PullStream.forCaller(refusal == null ? write.done().future() : Future.failedFuture(refusal));
  }

  private static <T> int bytesOf(T item) {
    return item instanceof Buffer bytes ? bytes.length() : item instanceof String text ? text.length() : 0;
  }

  /**
   * Ends the stream after the items that were written. Ending again is no error.
   *
   * @return completes when the reader has taken all items. Fails if the reader gives up first, or the channel has
   *     failed
   */
  @Override
  public Future<@Nullable Void> end() {
    queue.end();
    wake();
    return PullStream.forCaller(outcome.future());
  }

  @Override
  public Future<@Nullable Void> end(T last) {
    Future<Void> written = write(last);
    Future<Void> all = end();
    return written.compose(taken -> all);
  }

  /**
   * Fails the stream after the items that were written, unless the channel has ended or failed. The exception handler
   * is called too, for the sake of other writers.
   *
   * @param cause what the reader gets. The receiver of a payload gets a {@link io.borough.error.HandlerException} as it
   *     is, and any other failure as {@code STREAM_RESET} with its message
   */
  public void fail(Throwable cause) {
    Objects.requireNonNull(cause, "cause");
    if (queue.refuse(cause)) {
      informWriter(cause);
      wake();
    }
  }

  /** Returns whether the writer should stop. That is so for good once the channel has ended or failed. */
  @Override
  public boolean writeQueueFull() {
    return queue.writeQueueFull();
  }

  /**
   * Sets the number of items with which the queue is full.
   *
   * @throws IllegalArgumentException when it is less than 1
   */
  @Override
  public Channel<T> setWriteQueueMaxSize(int maxSize) {
    if (maxSize < 1) {
      throw new IllegalArgumentException("maxSize: " + maxSize + " is less than 1");
    }
    queue.setFullItems(maxSize);
    signalDrain();
    return this;
  }

  /**
   * Sets the handler that is called whenever a full queue has become half empty. It is also called if that has happened
   * between {@link #writeQueueFull} and this call, and when a full channel fails: a pipe learns of a failure only from
   * its next write.
   */
  @Override
  public Channel<T> drainHandler(@Nullable Handler<@Nullable Void> handler) {
    Listener<Void> listener = Listener.of(handler);
    queue.setDrainHandler(listener == null ? null : drained -> Listener.call(listener, null));
    signalDrain();
    return this;
  }

  /** Sets the handler that is called once when the reader gives up or the channel fails, also if that has happened. */
  @Override
  public Channel<T> exceptionHandler(@Nullable Handler<Throwable> handler) {
    Throwable known;
    synchronized (queue) {
      failureListener = Listener.of(handler);
      known = queue.failure();
    }
    if (known != null) {
      informWriter(known);
    }
    return this;
  }

  /** Pipes a stream into this channel, and passes a failure of either to the other. */
  Future<Void> pipeFrom(ItemStream<T> source) {
    SourceClaim claim = SourceClaim.open(source);
    Future<Void> piped = claim.pipe(source, this, outcome.future()).onFailure(this::fail);
    Future<Void> both = Future.all(piped, outcome.future()).mapEmpty(); // a pipe notices a failure only when it writes
    return PullStream.forCaller(both.onFailure(claim::release));
  }

  private void signalDrain() {
    Handler<Void> drain = queue.takeDrain();
    if (drain != null) {
      drain.handle(null);
    }
  }

  private void informWriter(Throwable cause) {
    Listener<Throwable> listener;
    synchronized (queue) {
      listener = failureListener;
      failureListener = null;
    }
    outcome.tryFail(cause);
    Listener.call(listener, cause);
    signalDrain();
  }

  private void wake() {
    Reader present;
    synchronized (queue) {
      if (reader == null || waking) {
        return;
      }
      waking = true;
      present = reader;
    }
    present.wakeLater();
  }

  /** Drops the items that wait, because the reader has given up. */
  private void abandon(Throwable cause) {
    List<Promise<Void>> dropped;
    Throwable first;
    synchronized (queue) {
      if (outcome.future().succeeded()) {
        return;
      }
      first = Objects.requireNonNullElse(queue.failure(), cause);
      dropped = queue.drop(first);
    }
    dropped.forEach(written -> written.fail(first));
    informWriter(first);
  }

  /** The reading end. Its fields belong to its context. */
  private final class Reader extends PullStream<T, ReadStream<T>> implements ChannelReader {
    private int announced; // the items that it has been woken for; the rest wait, so that other tasks run in between
    private Write<T> handled; // whose item the handler has now, or null

    Reader() {
      super(Vertx.currentContext());
    }

    void wakeLater() {
      boolean accepted = runLater(() -> {
        synchronized (queue) {
          waking = false;
          announced = queue.size();
        }
        deliver();
      });
      if (!accepted) {
        abandon(ErrorCode.STOPPED.failure("the context of the channel's reader has ended"));
      }
    }

    @Override
    protected T poll() {
      synchronized (queue) {
        if (announced == 0 || queue.size() == 0) {
          return null;
        }
        announced--;
        queue.take();
        handled = queue.confirm();
        return handled.item();
      }
    }

    @Override
    protected void delivered(T item) {
      Write<T> write = handled;
      handled = null;
      write.done().tryComplete();
      signalDrain();
    }

    @Override
    protected void advance() {
      Throwable cause;
      synchronized (queue) {
        if (queue.isOpen() || queue.size() > 0 || !hadHandler()) { // until then its request may go to another node
          return;
        }
        cause = queue.failure();
      }
      if (cause == null) {
        if (wantsEnd()) {
          emitEnd();
        }
        outcome.tryComplete();
      } else {
        emitFailureOrReportLater(cause);
      }
    }

    @Override
    protected void aborted(BoroughException cause) {
      if (handled != null) {
        handled.done().tryFail(cause);
      }
      abandon(cause);
    }

    @Override
    protected void closed() {
      if (handled != null) { // a handler that closes the stream has taken its item
        handled.done().tryComplete();
      }
      super.closed();
    }

    @Override
    public void release(Throwable cause) {
      if (!run(() -> stop(cause))) {
        abandon(cause);
      }
    }

    @Override
    public WriteQueue<T> queue() {
      return queue;
    }

    @Override
    public void revoke(Throwable cause) {
      abandon(cause);
      wake();
    }

    @Override
    protected void readerDetached() {
      close();
    }
  }
}
