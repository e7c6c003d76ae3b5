package io.borough.impl.flow;

import io.borough.ItemSink;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.error.Failures;
import io.borough.impl.flow.WriteQueue.Write;
import io.borough.impl.log.EscapingLog;
import io.borough.impl.memory.ByteBudget;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;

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
public final class OrderedWriter<T, E> implements ItemSink<T> {
  /** The queue is full with so many items, unless the writer has set another number. */
  private static final int FULL_ITEMS = 4_000;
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
  private final WriteQueue<E> queue; // its taken items are the open batch; its lock guards the fields that follow
  private boolean sending;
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

  /**
   * Creates an open stream.
   *
   * @param name for messages, such as "the sink of Log.append"
   * @param maxBatchBytes only a batch of one item may be larger
   */
  public OrderedWriter(Context context, ByteBudget.Account lender, String name, Target<T, E> target, int maxBatchItems,
      int maxBatchBytes) {
    this.context = context;
    this.sender = CallerContext.lasting(context);
    this.name = name;
    this.target = target;
    this.maxBatchItems = maxBatchItems;
    this.maxBatchBytes = maxBatchBytes;
    this.failed = new FinalEvent<>(context);
    this.queue = new WriteQueue<>(new WriteQueue.Limits(FULL_ITEMS, Integer.MAX_VALUE, MAX_QUEUED_BYTES + 1L, false,
        name + " was written to after its end", (items, bytes) -> name + " holds " + bytes + " bytes that have not"
            + " taken effect: pass the items to writeAll(items), or stop writing while writeQueueFull() is true"),
        lender);
  }

  @Override
  public Future<Void> write(T item) {
    Promise<Void> done = Promise.promise();
    Throwable refusal;
    try {
      E encoded = target.encode(item);
      refusal = queue.offer(new Write<>(encoded, target.bytes(encoded) + ITEM_BYTES, done));
    } catch (Throwable e) { // also whatever the item's own code throws
      refusal = e;
    }
    if (refusal != null) {
      done.fail(refuse(Failures.received(Failures.of(refusal))));
    }
    Future<Void> written = CallerContext.outliving(context.owner(), done.future());
    wake();
    return written;
  }

  private BoroughException refuse(BoroughException why) {
    synchronized (queue) {
      queue.refuse(why);
      blocked = true;
    }
    return why;
  }

  /** Begins to send in a later task, so that the writes of the present one share a batch. */
  private void wake() {
    synchronized (queue) {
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
    Throwable refusal;
    synchronized (queue) {
      batch = nextBatch();
      refusal = queue.failure();
      if (batch.isEmpty() && queue.isOpen()) {
        sending = false;
        return;
      }
    }
    if (!batch.isEmpty()) {
      Future.succeededFuture(batch).compose(target::send).onComplete(sent -> succeed(batch.size()),
          cause -> fail(Failures.of(cause)));
    } else if (refusal != null) {
      fail(Failures.of(refusal));
    } else {
      finished.complete();
    }
  }

  private List<E> nextBatch() {
    List<E> batch = new ArrayList<>();
    long bytes = 0;
    while (queue.peek() != null && batch.size() < maxBatchItems) {
      bytes += queue.peek().bytes();
      if (bytes > maxBatchBytes && !batch.isEmpty()) {
        break;
      }
      batch.add(queue.take().item());
    }
    return batch;
  }

  private void succeed(int count) {
    List<Write<E>> written = new ArrayList<>(count);
    synchronized (queue) {
      while (written.size() < count) {
        written.add(queue.confirm());
      }
    }
    sendLater(); // first, because a handler may await a later write
    written.forEach(write -> write.done().complete());
    CallerContext.run(context, this::drain);
  }

  private void fail(BoroughException cause) {
    List<Promise<Void>> unwritten;
    synchronized (queue) {
      blocked |= queue.failure() == null;
      unwritten = queue.drop(cause);
    }
    unwritten.forEach(done -> done.fail(cause));
    finished.fail(cause);
    if (!failed.happen(cause) && !queue.hasEnded()) {
      LOG.warn("A write has failed, so " + name + " takes no more: " + Failures.messageOf(cause));
    }
  }

  private void drain() {
    Handler<Void> handler;
    synchronized (queue) {
      handler = unblocked ? queue.drainHandler() : queue.takeDrain();
      unblocked &= handler == null;
    }
    if (handler != null) {
      handler.handle(null);
    }
  }

  private void unblock() {
    synchronized (queue) {
      blocked = false;
      unblocking = false;
      unblocked = true;
    }
    CallerContext.run(context, this::drain);
  }

  @Override
  public Future<Void> end() {
    queue.end();
    wake();
    return CallerContext.outliving(context.owner(), finished.future());
  }

  @Override
  public boolean writeQueueFull() {
    synchronized (queue) {
      if (blocked) {
        unblocking = unblocking || CallerContext.runLater(sender, this::unblock);
      }
      return blocked || queue.writeQueueFull();
    }
  }

  @Override
  public ItemSink<T> setWriteQueueMaxSize(int maxItems) {
    if (maxItems < 1) {
      throw Failures.received(
          ErrorCode.INVALID_ARGUMENT.failure("the queue of " + name + " holds 1 item or more, and not " + maxItems));
    }
    queue.setFullItems(maxItems);
    return this;
  }

  @Override
  public ItemSink<T> drainHandler(Handler<Void> handler) {
    queue.setDrainHandler(handler);
    CallerContext.runLater(context, this::drain);
    return this;
  }

  @Override
  public ItemSink<T> exceptionHandler(Handler<Throwable> handler) {
    failed.setHandler(handler);
    return this;
  }
}
