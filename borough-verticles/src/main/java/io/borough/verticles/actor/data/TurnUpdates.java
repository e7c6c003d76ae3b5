package io.borough.verticles.actor.data;

import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.client.write.BatchClient;
import io.borough.impl.probe.Probes;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** A turn's updates that have to read, and the reads and writes that wait behind them. Thread: any. */
final class TurnUpdates {
  private static final int MAX_WAITING_OPERATIONS = 1_000_000;

  private final WritableData turn;
  private final OperationQueue queue = new OperationQueue();
  private final BatchClient delayed; // checks and counts the writes that have had to wait
  private final Set<Runnable> waitingWrites = new LinkedHashSet<>(); // guarded by the turn's lock

  TurnUpdates(WritableData turn) {
    this.turn = turn;
    this.delayed = new BatchClient(turn.calls());
  }

  boolean mustWait() {
    return !queue.current().isFree();
  }

  /** Returns the size of the writes that have had to wait. */
  long delayedBytes() {
    return delayed.bytes();
  }

  /** Calls a function with the value that the operations before it leave. */
  <T> Future<T> update(Buffer key, Function<Buffer, T> change, Context caller) {
    checkWaiting();
    Future<Buffer> ahead = turn.read(key); // at once, so that the reads of several updates overlap
    Promise<T> result = Promise.promise();
    queue.current().addUpdate(inner -> {
      Future<Buffer> former = key != null && turn.own.decides(key) ? Future.succeededFuture(turn.own.get(key)) : ahead;
      former.onComplete(found -> CallerContext.run(caller, () -> {
        Future<Buffer> value = turn.hasEnded() ? Future.failedFuture(turn.isOver())
            : found.failed() ? Future.failedFuture(found.cause()) : Future.succeededFuture(found.result());
        result.handle(value.map(bytes -> inner.call(caller, () -> change.apply(bytes))));
        inner.close();
      }));
    });
    return result.future();
  }

  <T> Future<T> delayRead(Supplier<Future<T>> read) {
    checkWaiting();
    Promise<Void> reached = Promise.promise();
    Future<T> result =
        CallerContext.later(CallerContext.of(turn.calls().vertx()), reached.future().compose(now -> read.get()));
    queue.current().add(reached::complete);
    return result;
  }

  private void checkWaiting() {
    if (queue.size() >= MAX_WAITING_OPERATIONS) {
      turn.check(batch -> batch.refuse(ErrorCode.BATCH_TOO_LARGE.failure(
          "at most " + MAX_WAITING_OPERATIONS + " operations of a turn wait for an update")));
    }
  }

  /** Checks a write and queues it, or returns false when it need not wait. The caller has the turn's lock. */
  boolean tryDelayWrite(boolean ofValues, Consumer<BatchClient> mutation, Runnable show) {
    OperationQueue place = ofValues ? queue.last() : queue.current();
    if (place.isFree()) {
      return false;
    }
    turn.check(batch -> {
      mutation.accept(delayed);
      batch.refuse(delayed.refusal());
    });
    Probes.reached("a write of a turn waits for an update");
    Runnable waiting = () -> {
      if (turn.collect(mutation)) { // a refusal fails the turn at its end
        show.run();
      }
    };
    waitingWrites.add(waiting);
    place.add(() -> takeEffect(waiting));
    return true;
  }

  /** An update that another thread has begun too late will fail, but the writes behind it were accepted. */
  void flushWrites() {
    List.copyOf(waitingWrites).forEach(this::takeEffect);
  }

  private void takeEffect(Runnable waiting) {
    synchronized (turn) {
      if (waitingWrites.remove(waiting)) {
        waiting.run();
      }
    }
  }
}
