package io.borough.impl.client.write;

import io.borough.Transaction;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Backoff;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.async.Deadline;
import io.borough.impl.client.call.PartitionCalls;
import io.borough.impl.client.call.TransactionLines;
import io.borough.impl.client.call.TransactionLines.Outcome;
import io.borough.impl.client.call.TransactionLines.Place;
import io.borough.impl.client.call.TransactionLines.Timing;
import io.borough.impl.error.Failures;
import io.borough.impl.probe.Probes;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;

/**
 * Runs a transaction until nothing that it has read has changed meanwhile, or until its deadline. The runs, their reads
 * and the write share that deadline.
 *
 * <p>The first run waits for nothing. After a conflict the transaction takes a place in its node's
 * {@link TransactionLines}, and runs again in its turn. One that has lost its turn takes no other.
 *
 * <p>Thread: the caller's context.
 */
public final class TransactionRun<T> {
  private static final Backoff BACKOFF = new Backoff(2, 64); // each wait is random, up to this delay
  private static final long GRACE_MS = 50; // a read that fails at the deadline comes first, because it names a cause
  /** A line that is too long gives each turn at the last moment, so a twentieth of the time is kept for the run. */
  private static final int MARGINS_IN_TIMEOUT = 20;

  private final PartitionCalls partition;
  private final TransactionLines lines;
  private final Function<Transaction, Future<T>> work;
  private final Context context;
  private final Promise<T> promise;
  private final Deadline deadline;
  private final long leastMarginMs;
  private volatile Place place; // null unless it has joined a line
  private boolean passes; // a line has sent it ahead, so it yields no more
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
    this.lines = partition.lines();
    this.work = work;
    this.context = context;
    this.promise = CallerContext.promise(context);
    this.deadline = deadline;
    this.leastMarginMs = deadline.remainingMs() / MARGINS_IN_TIMEOUT;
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
    fail(cause);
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
    if (result.succeeded() && yields(transaction)) {
      transaction.abandon();
      partition.conflicts().yielded(partition.name());
      return;
    }
    if (place != null) {
      place.touched(transaction.footprint());
    }
    transaction.end(result.succeeded()).onComplete(ended -> {
      BoroughException failure = ended.succeeded() ? null : Failures.of(ended.cause());
      if (failure != null && failure.code() == ErrorCode.REVISION_MISMATCH) {
        again(transaction);
      } else if (result.failed()) {
        fail(result.cause());
      } else if (failure != null) {
        fail(failure);
      } else {
        leave(true);
        promise.complete(result.result());
      }
    });
  }

  /** Takes a place in line instead of a commit, if that commit would overtake a transaction that waits. */
  private boolean yields(TransactionClient transaction) {
    if (place != null || passes || !lines.has(partition.name()) || !transaction.writesByReads()) {
      return false;
    }
    Timing timing = timing();
    place = timing.isShort() ? null : lines.joinBehind(partition.name(), transaction.footprint(), timing, this::resume);
    Probes.reached("a transaction yields to those in line", place != null);
    return place != null;
  }

  /** Begins no run that is likely to be writing at the deadline, because its outcome would be unknown. */
  private void again(TransactionClient refused) {
    Timing timing = timing();
    long waitMs = 1 + partition.environment().random().nextLong(BACKOFF.delayMs(runs - 1));
    if (deadline.remainingMs() <= waitMs + timing.runMs() + GRACE_MS) {
      giveUp("has changed during each of the " + runs + " runs of the transaction");
      return;
    }
    if (place == null) {
      place = lines.join(partition.name(), refused.footprint(), timing, this::resume);
      if (place != null && place.beganWithWait()) {
        return;
      }
    }
    Contexts.setTimer(context, waitMs, timer -> run()); // the other writer may be on another node
  }

  private Timing timing() {
    long runMs = remainingAtRunMs - deadline.remainingMs();
    return new Timing(deadline, runMs, Math.max(runMs + GRACE_MS, leastMarginMs));
  }

  /** Takes the outcome of a wait in line. Thread: any. */
  private void resume(Outcome outcome) {
    if (!CallerContext.runLater(context, () -> proceed(outcome))) {
      try {
        fail(ErrorCode.STOPPED.failure("the calling verticle has stopped; nothing was written"));
      } catch (RejectedExecutionException unheard) {
        // The caller's listeners would run on the context that has ended.
      }
    }
  }

  private void proceed(Outcome outcome) {
    switch (outcome) {
      case TURN -> run();
      case PASS -> {
        place = null;
        passes = true;
        run();
      }
      case TOO_LATE -> giveUp("was changed by earlier transactions of this node until this one had no time left");
      default -> fail(ErrorCode.STOPPED.failure("the node has stopped; nothing was written"));
    }
  }

  private void giveUp(String why) {
    BoroughException failure =
        ErrorCode.UNAVAILABLE.failure("partition " + partition.name() + " " + why + "; nothing was written");
    partition.conflicts().failed(partition.name(), failure);
    fail(failure);
  }

  private void fail(Throwable cause) {
    leave(false);
    promise.fail(cause);
  }

  private void leave(boolean committed) {
    if (place != null) {
      place.leave(committed);
    }
  }
}
