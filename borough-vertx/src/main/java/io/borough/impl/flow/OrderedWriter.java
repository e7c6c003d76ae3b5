package io.borough.impl.flow;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import io.borough.impl.async.CallerContext;
import io.borough.impl.text.EscapingLog;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.streams.WriteStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

/**
 * A write stream that sends its items in batches, each when the one before has succeeded. So what takes effect is a
 * prefix of what was written. A batch has the items that have gathered, and waits for no others.
 *
 * <p>A batch that fails takes all later writes with it. So does an item that is refused, but the items before it are
 * still sent. A refusal or a failure makes the queue full, so that a loop of writes stops. Once a writer has seen that,
 * a later task makes room again, so that a writer that waits for room goes on to its end.
 *
 * <p>Thread: any. Handlers are called on the given context, and a future completes on its caller's. Batches are sent on
 * the given context too, unless that is a worker verticle's, whose threads may end before the last batch.
 *
 * @param <T> the items
 * @param <E> the form in which an item waits
 */
public final class OrderedWriter<T, E> implements WriteStream<T> {
  /** The queue is full with so many items, unless the writer has set another number, or with so many bytes. */
  private static final int FULL_ITEMS = 4_000;
  private static final int FULL_BYTES = 1 << 20;
  /** A writer that ignores a full queue is refused beyond this. */
  private static final int MAX_QUEUED_BYTES = 32 << 20;
  /** What an item counts as besides its own bytes. */
  private static final int ITEM_BYTES = 64;
  private static final EscapingLog LOG = new EscapingLog(OrderedWriter.class);

  private final Context context;
  private final Context sender;
  private final String name;
  private final Target<T, E> target;
  private final int maxBatchItems;
  private final int maxBatchBytes;
  private final Promise<Void> finished = Promise.promise();
  private final FinalEvent<Throwable> failed;
  private final Queue<Write<E>> queue = new ArrayDeque<>(); // with the open batch; guarded by this, as all that follows
  private long queuedBytes;
  private int fullItems = FULL_ITEMS;
  private boolean sending;
  private boolean ending;
  private BoroughException failure;
  private Handler<Void> drainHandler;
  private boolean owesDrain;
  private boolean seenFull; // since the drain handler was set
  private boolean blocked; // by a refusal or a failure
  private boolean unblocking;
  private boolean unblocked; // since the drain handler was last called

  /** Takes the items of a writer. */
  public interface Target<T, E> {
    /** Returns an item in a form that its writer cannot change, or throws to refuse it. Thread: the writer's. */
    E encode(T item);

    int bytes(E encoded);

    /** Completes when a batch has taken effect. */
    Future<?> send(List<E> batch);
  }

  private record Write<E>(E item, int bytes, Promise<Void> done) {}

  /**
   * Creates an open stream.
   *
   * @param name for messages, such as "the sink of Log.append"
   * @param maxBatchBytes only a batch of one item may be larger
   */
  public OrderedWriter(Context context, String name, Target<T, E> target, int maxBatchItems, int maxBatchBytes) {
    this.context = context;
    this.sender = CallerContext.lasting(context);
    this.name = name;
    this.target = target;
    this.maxBatchItems = maxBatchItems;
    this.maxBatchBytes = maxBatchBytes;
    this.failed = new FinalEvent<>(context);
  }

  @Override
  public Future<Void> write(T item) {
    Promise<Void> done = Promise.promise();
    try {
      E encoded = target.encode(item);
      enqueue(new Write<>(encoded, target.bytes(encoded) + ITEM_BYTES, done));
    } catch (Throwable e) { // also whatever the item's own code throws
      done.fail(refuse(Failures.received(Failures.of(e))));
    }
    Future<Void> written = CallerContext.outliving(context.owner(), done.future());
    wake();
    return written;
  }

  private synchronized void enqueue(Write<E> write) {
    if (failure != null) {
      throw failure;
    } else if (ending) {
      throw ErrorCode.INVALID_ARGUMENT.failure(name + " was written to after its end");
    } else if (queuedBytes > MAX_QUEUED_BYTES) {
      throw ErrorCode.OVERLOADED.failure(name + " holds " + queuedBytes + " bytes that have not taken effect: wait for"
          + " its drainHandler while writeQueueFull() is true");
    }
    queue.add(write);
    queuedBytes += write.bytes();
    owesDrain |= isFull();
  }

  private synchronized BoroughException refuse(BoroughException why) {
    if (failure == null && !ending) {
      failure = why;
    }
    blocked = true;
    return why;
  }

  /** Begins to send in a later task, so that the writes of the present one share a batch. */
  private void wake() {
    synchronized (this) {
      if (sending) {
        return;
      }
      sending = true;
    }
    sendLater();
  }

  private void sendLater() {
    if (!CallerContext.runLater(sender, this::sendNext)) {
      fail(ErrorCode.STOPPED.failure("the context of " + name + " was closed"));
    }
  }

  private void sendNext() {
    List<E> batch;
    BoroughException refusal;
    synchronized (this) {
      batch = nextBatch();
      refusal = failure;
      if (batch.isEmpty() && refusal == null && !ending) {
        sending = false;
        return;
      }
    }
    if (!batch.isEmpty()) {
      Future.succeededFuture(batch).compose(target::send).onComplete(sent -> succeed(batch.size()),
          cause -> fail(Failures.of(cause)));
    } else if (refusal != null) {
      fail(refusal);
    } else {
      finished.complete();
    }
  }

  private List<E> nextBatch() {
    List<E> batch = new ArrayList<>();
    long bytes = 0;
    for (Write<E> write : queue) {
      bytes += write.bytes();
      if (batch.size() == maxBatchItems || bytes > maxBatchBytes && !batch.isEmpty()) {
        break;
      }
      batch.add(write.item());
    }
    return batch;
  }

  private void succeed(int count) {
    List<Write<E>> written = remove(count);
    sendLater(); // first, because a handler may await a later write
    written.forEach(write -> write.done().complete());
    CallerContext.run(context, this::drain);
  }

  private void fail(BoroughException cause) {
    List<Write<E>> unwritten;
    synchronized (this) {
      blocked |= failure == null;
      failure = cause;
      unwritten = remove(queue.size());
    }
    unwritten.forEach(write -> write.done().fail(cause));
    finished.fail(cause);
    if (!failed.happen(cause) && !isEnding()) {
      LOG.warn("A write has failed, so " + name + " takes no more: " + Failures.messageOf(cause));
    }
  }

  private synchronized boolean isEnding() {
    return ending;
  }

  private synchronized List<Write<E>> remove(int count) {
    List<Write<E>> removed = new ArrayList<>(count);
    while (removed.size() < count) {
      Write<E> write = queue.remove();
      queuedBytes -= write.bytes();
      removed.add(write);
    }
    return removed;
  }

  private void drain() {
    Handler<Void> handler;
    synchronized (this) {
      handler = drainHandler;
      boolean drained = owesDrain && isOpen() && queue.size() <= fullItems / 2 && queuedBytes <= FULL_BYTES / 2;
      if (handler == null || !drained && !unblocked) {
        return;
      }
      owesDrain = false;
      unblocked = false;
    }
    handler.handle(null);
  }

  private void unblock() {
    synchronized (this) {
      blocked = false;
      unblocking = false;
      unblocked = true;
    }
    CallerContext.run(context, this::drain);
  }

  private boolean isFull() {
    return failure == null && (queue.size() >= fullItems || queuedBytes >= FULL_BYTES);
  }

  private boolean isOpen() {
    return failure == null && !ending;
  }

  @Override
  public Future<Void> end() {
    synchronized (this) {
      ending = true;
    }
    wake();
    return CallerContext.outliving(context.owner(), finished.future());
  }

  @Override
  public synchronized boolean writeQueueFull() {
    if (blocked) {
      unblocking = unblocking || CallerContext.runLater(sender, this::unblock);
      return true;
    }
    boolean full = isFull();
    seenFull |= full;
    owesDrain |= full;
    return full;
  }

  @Override
  public synchronized WriteStream<T> setWriteQueueMaxSize(int maxItems) {
    if (maxItems < 1) {
      throw Failures.received(
          ErrorCode.INVALID_ARGUMENT.failure("the queue of " + name + " holds 1 item or more, and not " + maxItems));
    }
    fullItems = maxItems;
    return this;
  }

  /** A pipe on another thread finds the queue full, pauses, and sets this handler. The queue may drain in between. */
  @Override
  public WriteStream<T> drainHandler(Handler<Void> handler) {
    synchronized (this) {
      drainHandler = handler;
      owesDrain |= seenFull;
      seenFull = false;
    }
    CallerContext.runLater(context, this::drain);
    return this;
  }

  @Override
  public WriteStream<T> exceptionHandler(Handler<Throwable> handler) {
    failed.setHandler(handler);
    return this;
  }
}
