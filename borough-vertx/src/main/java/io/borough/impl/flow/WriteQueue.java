package io.borough.impl.flow;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.impl.memory.BufferLoan;
import io.borough.impl.memory.ByteBudget;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * The queue of every write stream: the items that were written and are not confirmed, whether the writer should stop,
 * and when it may go on. Its owner takes the items in order, and confirms them in order: a channel at once, a sink
 * after their batch, and an exchange at their answers. The queue calls no handler and completes no promise.
 *
 * <p>The queue is full at its {@link Limits}, and also while its {@link BufferLoan} is short. In both cases it has
 * items, so a drain follows from confirming them, whatever other queues do. An empty queue borrows nothing.
 *
 * <p>Thread: any. An owner synchronizes on the queue to make several calls one step.
 *
 * @param <E> the form in which an item waits
 */
public class WriteQueue<E> {
  public static final int FULL_BYTES = 1 << 20;

  /** What the budget is charged for an item whose size is unknown. */
  private static final int UNKNOWN_ITEM_BYTES = 1_024;

  private final Limits limits;
  private final BufferLoan loan;
  private final Deque<Write<E>> taken = new ArrayDeque<>(0);
  private final Deque<Write<E>> waiting = new ArrayDeque<>(0);
  private long bytes;
  private int fullItems;
  private boolean ended;
  private Throwable failure; // of all further writes, or null
  private Handler<Void> drainHandler;
  private boolean drainOwed; // the queue has been full since the last drain
  private boolean seenFull; // by a writer that has set no drain handler since
  private boolean lastDrainOffered; // to a handler that was set after the failure; more would make a loop spin

  /**
   * What differs between the write streams.
   *
   * @param fullItems with so many items the queue is full, unless the writer sets another number
   * @param maxExcessItems a write is refused when a full queue holds so many further items
   * @param maxBytes a write is refused when the queue holds so many bytes
   * @param fullWhenClosed whether the queue is full for good after its end or its failure
   * @param afterEnd the message for a write after the end
   */
  public record Limits(int fullItems, int maxExcessItems, long maxBytes, boolean fullWhenClosed, String afterEnd,
      Overflow overflow) {}

  /** Words the refusal of a writer that has ignored a full queue. */
  public interface Overflow {
    String message(int items, long bytes);
  }

  /**
   * An item and the promise of its write.
   *
   * @param bytes 0 if they are unknown
   */
  public record Write<E>(E item, int bytes, Promise<Void> done) {
    private long cost() {
      return bytes == 0 ? UNKNOWN_ITEM_BYTES : (long) bytes + BufferLoan.ITEM_BYTES;
    }
  }

  /**
   * Creates an open queue.
   *
   * @param lender null for a queue that belongs to no node
   */
  public WriteQueue(Limits limits, ByteBudget.Account lender) {
    this.limits = limits;
    this.fullItems = limits.fullItems();
    this.loan = new BufferLoan(lender);
  }

  /** Borrows from a node's budget from now on. */
  public final synchronized void chargeTo(ByteBudget.Account lender) {
    loan.moveTo(lender);
    drainOwed |= isFull();
  }

  // The writer

  /** Adds an item and returns null, or returns why the item is refused. */
  public final synchronized Throwable offer(Write<E> write) {
    if (failure != null) {
      return failure;
    } else if (ended) {
      return Failures.received(ErrorCode.INVALID_ARGUMENT.failure(limits.afterEnd()));
    } else if (size() - fullItems >= limits.maxExcessItems() || bytes >= limits.maxBytes()) {
      return ErrorCode.OVERLOADED.failure(limits.overflow().message(size(), bytes));
    }
    waiting.add(write);
    bytes += write.bytes();
    loan.add(write.cost());
    drainOwed |= isFull();
    return null;
  }

  /** Refuses all further items and keeps the earlier ones. Returns false, and does nothing, unless it was open. */
  public final synchronized boolean refuse(Throwable cause) {
    boolean open = isOpen();
    if (open) {
      failure = cause;
    }
    return open;
  }

  public synchronized void end() {
    ended = true;
  }

  public final synchronized boolean writeQueueFull() {
    boolean full = limits.fullWhenClosed() ? isFull() || !isOpen() : isFull() && failure == null;
    seenFull |= full;
    return full;
  }

  public final synchronized void setFullItems(int count) {
    fullItems = count;
    drainOwed |= isFull();
  }

  /** A pipe on another thread finds the queue full, pauses, and sets this handler. The queue may drain in between. */
  public final synchronized void setDrainHandler(Handler<Void> handler) {
    drainHandler = handler;
    drainOwed |= seenFull && !lastDrainOffered;
    lastDrainOffered = failure != null;
    seenFull = false;
  }

  // The owner

  /** Returns the next item that is not taken, or null. */
  public final synchronized Write<E> peek() {
    return waiting.peek();
  }

  /** Takes the item that {@link #peek} returns. It counts until it is confirmed. */
  public final synchronized Write<E> take() {
    taken.add(waiting.remove());
    return taken.getLast();
  }

  /** Makes the taken items wait again. */
  public final synchronized void rewind() {
    while (!taken.isEmpty()) {
      waiting.addFirst(taken.removeLast());
    }
  }

  /** Removes the first taken item. */
  public final synchronized Write<E> confirm() {
    assert !taken.isEmpty() || broken("an item is confirmed that was not taken");
    Write<E> write = taken.remove();
    bytes -= write.bytes();
    loan.remove(write.cost());
    assert size() > 0 || bytes == 0 && !isFull() || broken("an empty write queue is full, or counts " + bytes);
    return write;
  }

  /** Removes all items, and refuses further ones. Returns the promises of their writes. */
  public final synchronized List<Promise<Void>> drop(Throwable cause) {
    rewind();
    List<Promise<Void>> open = waiting.stream().map(Write::done).toList();
    loan.remove(waiting.stream().mapToLong(Write::cost).sum());
    waiting.clear();
    bytes = 0;
    failure = cause;
    return open;
  }

  /** Returns the drain handler if it must be called now, and otherwise null. Due after each change but a write. */
  public final synchronized Handler<Void> takeDrain() {
    assert drainOwed || !isFull() || !isOpen() || broken("a full write queue owes no drain");
    boolean drained = failure != null ? limits.fullWhenClosed()
        : size() <= fullItems / 2 && bytes <= FULL_BYTES / 2 && !loan.isShort();
    if (!drained || !drainOwed || drainHandler == null || ended) {
      return null;
    }
    drainOwed = false;
    return drainHandler;
  }

  final synchronized Handler<Void> drainHandler() {
    return drainHandler;
  }

  /** Returns the number of items that are not confirmed. */
  public final synchronized int size() {
    return taken.size() + waiting.size();
  }

  public final synchronized boolean hasTaken() {
    return !taken.isEmpty();
  }

  public final synchronized boolean isOpen() {
    return !ended && failure == null;
  }

  public final synchronized boolean hasEnded() {
    return ended;
  }

  /** Returns why further items are refused, or null. */
  public final synchronized Throwable failure() {
    return failure;
  }

  private boolean isFull() {
    return size() >= fullItems || bytes >= FULL_BYTES || loan.isShort();
  }
}
