package io.borough.impl.client.write;

import io.borough.Transaction;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import io.borough.impl.async.Backoff;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.async.Deadline;
import io.borough.impl.client.call.PartitionCalls;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.function.Function;

/**
 * Runs a transaction until nothing that it has read has changed meanwhile, or until its deadline. The runs, their reads
 * and the write share that deadline.
 *
 * <p>Thread: the caller's context.
 */
public final class TransactionRun<T> {
  private static final Backoff BACKOFF = new Backoff(2, 64); // each wait is random, up to this delay
  private static final long GRACE_MS = 50; // a read that fails at the deadline comes first, because it names a cause

  private final PartitionCalls partition;
  private final Function<Transaction, Future<T>> work;
  private final Context context;
  private final Promise<T> promise;
  private final Deadline deadline;
  private TransactionClient running; // while the application's function has not ended
  private long remainingAtRunMs;
  private int runs;

  /**
   * Makes a transaction that has not begun.
   *
   * @param partition whose operations end by the deadline
   */
  public TransactionRun(PartitionCalls partition, Context context, Deadline deadline,
      Function<Transaction, Future<T>> work) {
    this.partition = partition;
    this.work = work;
    this.context = context;
    this.promise = CallerContext.promise(context);
    this.deadline = deadline;
  }

  public Future<T> start() {
    CallerContext.run(context, this::run);
    return promise.future();
  }

  private void run() {
    runs++;
    remainingAtRunMs = deadline.remainingMs();
    TransactionClient transaction = new TransactionClient(partition);
    running = transaction;
    long timer = Contexts.setTimer(context, remainingAtRunMs + GRACE_MS, late -> abandon());
    Future<T> result;
    try {
      result = work.apply(running);
    } catch (Throwable thrown) { // the application's function
      result = Future.failedFuture(thrown);
    }
    (result == null ? Future.<T>failedFuture("the transaction returned a null future") : transaction.outcomeOf(result))
        .onComplete(done -> CallerContext.run(context, () -> {
          context.owner().cancelTimer(timer);
          if (running != null) {
            end(done);
          }
        }));
  }

  /** Fails the call, because the application's function has not ended by the deadline. */
  private void abandon() {
    if (running != null) {
      abandon(ErrorCode.UNAVAILABLE.failure("the transaction of partition " + partition.name()
          + " has not ended by its deadline, in run " + runs + "; nothing was written"));
    }
  }

  private void abandon(Throwable cause) {
    running.abandon();
    running = null;
    promise.fail(cause);
  }

  /** Also a failure counts only if all that the function has read was true at the same time. */
  private void end(AsyncResult<T> result) {
    if (deadline.hasPassed()) {
      if (result.failed()) {
        abandon(result.cause());
      } else {
        abandon();
      }
      return;
    }
    TransactionClient transaction = running;
    running = null;
    transaction.end(result.succeeded()).onComplete(ended -> {
      BoroughException failure = ended.succeeded() ? null : Failures.of(ended.cause());
      if (failure != null && failure.code() == ErrorCode.REVISION_MISMATCH) {
        again();
      } else if (result.failed()) {
        promise.fail(result.cause());
      } else if (failure != null) {
        promise.fail(failure);
      } else {
        promise.complete(result.result());
      }
    });
  }

  /** Begins no run that is likely to be writing at the deadline, because its outcome would be unknown. */
  private void again() {
    long lastRunMs = remainingAtRunMs - deadline.remainingMs();
    long waitMs = 1 + partition.environment().random().nextLong(BACKOFF.delayMs(runs - 1));
    if (deadline.remainingMs() <= waitMs + lastRunMs + GRACE_MS) {
      promise.fail(ErrorCode.UNAVAILABLE.failure("partition " + partition.name() + " has changed during each of the "
          + runs + " runs of the transaction; nothing was written"));
    } else {
      Contexts.setTimer(context, waitMs, timer -> run());
    }
  }
}
