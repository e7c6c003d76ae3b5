package io.borough.impl.client.routing;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Contexts;
import io.borough.impl.topology.ShardId;
import io.vertx.core.Context;
import java.lang.ref.WeakReference;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/** Wakes the calls that wait for their next attempt: after their delay, or when the node stops. Thread: any. */
final class RetryScheduler {
  private final Context clock;
  private final WaitingCalls waiting;
  private final int maxWaiting;
  private final ImportWaiters imports;
  private volatile boolean closed;

  /**
   * Creates an open scheduler.
   *
   * @param clock the context of the timers
   * @param maxWaiting how many calls may wait before new calls fail
   */
  RetryScheduler(Context clock, WaitingCalls waiting, int maxWaiting) {
    this.clock = clock;
    this.waiting = waiting;
    this.maxWaiting = maxWaiting;
    this.imports = new ImportWaiters(Math.max(1, maxWaiting / 4));
  }

  /** Returns the calls that wait for an import, which take a quarter of the capacity at most. */
  ImportWaiters imports() {
    return imports;
  }

  /** Returns whether one more call may wait for the actors of its partition: such calls leave half of the capacity. */
  boolean mayWaitForActors() {
    return waiting.forActors() < Math.max(1, maxWaiting / 2);
  }

  /** Makes a call wait for its next attempt, which begins after this time at the latest. */
  void retryLater(ShardId shard, WaitingCalls.Waiter call, long waitMs) {
    waiting.add(shard, call);
    // Only the waiting calls keep the call: once it is woken early, its request and its reply must not stay in memory.
    runLater(call, waitMs, WaitingCalls.Waiter::wake);
    if (closed) { // close() may have run before the call was added
      call.wake();
    }
  }

  /** Acts on a call after a delay, unless nothing holds the call any more. */
  <T> void runLater(T call, long delayMs, Consumer<T> action) {
    WeakReference<T> held = new WeakReference<>(call);
    try {
      Contexts.setTimer(clock, delayMs, _ -> Optional.ofNullable(held.get()).ifPresent(action));
    } catch (RejectedExecutionException e) { // the Vert.x was closed without stopping the node
      closed = true;
    }
  }

  /** Wakes the calls that wait, and later ones at once. */
  void close() {
    closed = true;
    waiting.forEach(WaitingCalls.Waiter::wake); // which fails them
  }

  boolean isClosed() {
    return closed;
  }

  static BoroughException stopped() {
    return ErrorCode.STOPPED.failure("the node has stopped");
  }
}
