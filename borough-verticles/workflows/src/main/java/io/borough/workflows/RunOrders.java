package io.borough.workflows;

import io.borough.Borough;
import io.borough.ItemStream;
import io.borough.Partition;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.workflows.impl.RunRow;
import io.borough.workflows.impl.engine.Run;
import io.borough.workflows.impl.engine.RunAction;
import io.borough.workflows.impl.engine.RunRefusals;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * Brings an operator's order to one run, or to the runs of a pattern. Once the order's timer has ended, the stored run
 * shows whether its actor has taken the order.
 *
 * <p>Thread: any. A caller without a context may get its callbacks on several threads, so the counts are synchronized.
 */
final class RunOrders {
  private static final int AT_ONCE = 16;
  private static final int MAX_CAUSES = 1_000;
  private static final long MIN_PAUSE_MS = 10;
  private static final long PATIENCE_MS = 30_000; // the sum of the pauses; it outlasts a fail-over

  private final Borough borough;
  private final RunAction action;
  private final WorkflowState wanted;
  private final ItemStream<String> names;
  private final Promise<OrderReport> report = Promise.promise();
  private final Map<String, WorkflowFailure> causes = new TreeMap<>();
  private long done;
  private long refused;
  private int unansweredInARow;
  private int unfinished = 1; // the stream of names, and the partitions that are being visited

  /** What follows an order. The run is read last, so it shows whether the steps are those of another round. */
  private record Stored(RunRow run, RetriedSteps steps) {}

  private RunOrders(Borough borough, String prefix, RunAction action, WorkflowState wanted) {
    this.borough = borough;
    this.action = action;
    this.wanted = wanted;
    this.names = ItemStream.of(borough.partitions(prefix));
  }

  static Future<Void> give(Partition partition, RunAction action) {
    return read(partition).compose(run -> give(partition, action, required(run)));
  }

  static Future<OrderReport> giveAll(Borough borough, String pattern, RunAction action, WorkflowState wanted) {
    if (pattern == null || pattern.isEmpty() || pattern.indexOf('*') != pattern.length() - 1) {
      return Future.failedFuture(
          ErrorCode.INVALID_ARGUMENT.failure("the pattern must be a prefix followed by *, such as order/*"));
    }
    return new RunOrders(borough, pattern.substring(0, pattern.length() - 1), action, wanted).visitAll();
  }

  private static Future<Void> give(Partition partition, RunAction action, RunRow before) {
    if (action == RunAction.RESTART && before.state != WorkflowState.FAILED) { // its next round would seem a restart
      throw refusal(409, "NOT_RESTARTABLE", "the run is " + before.state + ", and not FAILED");
    }
    boolean needsSteps = action == RunAction.RETRY && before.state == WorkflowState.BLOCKED;
    return (needsSteps ? RetriedSteps.read(partition) : Future.succeededFuture(RetriedSteps.NONE))
        .compose(waiting -> partition.setTimer(action.timer(), Instant.EPOCH, action.orderFor(before))
            .compose(set -> readAfterTimer(partition, action.timer(), waiting)))
        .map(after -> requireTaken(action, before, required(after.run()), after.steps()));
  }

  /** Judges by the order's effect where it can, because all orders and settlements share one stored refusal. */
  private static Void requireTaken(RunAction action, RunRow before, RunRow after, RetriedSteps steps) {
    WorkflowFailure why = action.mayBeRefusedBy(after.refusedSettlement) ? after.refusedSettlement : null;
    boolean isSameRound = after.id.equals(before.id);
    boolean isTaken = switch (action) {
      case RETRY -> isSameRound && steps.haveBegunAgain() || why == null && after.number > before.number
          && !before.state.hasEnded() && !(isSameRound && steps.haveWaitedUntil(after.ended));
      case RESTART -> !isSameRound;
      case TERMINATE -> after.state.hasEnded() && after.failure != null && after.failure.reason().equals("TERMINATED");
    };
    if (!RunRow.areRoundsOfOneRun(before.id, after.id)) {
      throw refusal(409, "OTHER_RUN", "the partition has the run " + after.id + " now");
    } else if (!isTaken) {
      throw why == null ? refusalByState(action, before.state.hasEnded() ? before : after)
          : refusal(why.status(), why.reason(), why.message());
    }
    return null;
  }

  /** Stands in for a stored refusal that another order has replaced. */
  private static HandlerException refusalByState(RunAction action, RunRow run) {
    if (action == RunAction.RESTART) {
      return refusal(409, "NOT_RESTARTABLE", "the run has refused the restart. Repeat the order to learn why");
    }
    return run.state.hasEnded() ? refusal(409, "RUN_ENDED", "the run has ended as " + run.state)
        : action == RunAction.RETRY && run.state == WorkflowState.BLOCKED
            ? refusal(409, "NOT_RETRYABLE", "the run has not taken the retry. Repeat the order to learn why")
        : refusal(409, "INVALID_SETTLEMENT", "the run has not taken the order");
  }

  /** The refusal is the run's, so a caller's turn that lets it pass has not refused by itself. */
  private static HandlerException refusal(int status, String reason, String message) {
    return HandlerException.received(status, reason, message, null);
  }

  static RunRow required(RunRow run) {
    if (run == null) {
      HandlerException none = Run.noRun();
      throw refusal(none.status(), none.reason(), none.getMessage());
    }
    return run;
  }

  /** Completes with null if the partition has no run. */
  static Future<RunRow> read(Partition partition) {
    return partition.get(Buffer.buffer(RunRow.KEY)).map(stored -> {
      try {
        return stored == null ? null : RunRow.read(stored);
      } catch (RuntimeException e) { // a plain actor may use the same key
        return null;
      }
    });
  }

  /** The order is stored, so a failure to read must not tell the caller that nothing was done. */
  private static Future<Stored> readAfterTimer(Partition partition, String timer, RetriedSteps waiting) {
    return awaitEnd(partition, timer, 0).compose(ended -> waiting.readAgain(partition))
        .compose(steps -> read(partition).map(run -> new Stored(run, steps)))
        .recover(cause -> Future.failedFuture(ErrorCode.TIMEOUT.failure(
            "the order is stored, but its effect is not known: " + cause.getMessage(), cause)));
  }

  private static Future<Void> awaitEnd(Partition partition, String timer, long pausedMs) {
    return partition.timers(timer.substring(0, timer.length() - 1), 1).compose(next -> {
      if (next.isEmpty() || !next.get(0).id().equals(timer)) {
        return Future.succeededFuture();
      } else if (pausedMs >= PATIENCE_MS) {
        return Future.failedFuture("its timer " + timer + " still waits for the run's actor");
      }
      long pauseMs = Math.max(MIN_PAUSE_MS, Math.min(pausedMs / 4, PATIENCE_MS - pausedMs));
      Context context = Vertx.currentContext(); // null only if the read has overtaken a caller without a context
      Future<Void> paused = context == null ? Future.succeededFuture() : context.owner().timer(pauseMs);
      return paused.compose(over -> awaitEnd(partition, timer, pausedMs + pauseMs));
    });
  }

  private Future<OrderReport> visitAll() {
    names.pause().exceptionHandler(report::tryFail).endHandler(end -> finishOne()).handler(this::visit).fetch(AT_ONCE);
    return report.future();
  }

  private void visit(String name) {
    beginOne();
    Partition partition = borough.partition(name);
    read(partition)
        .compose(run -> run == null || run.state != wanted ? Future.<Void>succeededFuture()
            : give(partition, action, run).transform(given -> count(name, given.cause())))
        .onComplete(visited -> {
          names.fetch(1);
          finishOne();
        }, failure -> {
          names.close();
          report.tryFail(failure);
        });
  }

  /** One silent run must not keep the order from the others. Without any actor, each would take the whole patience. */
  private synchronized Future<Void> count(String name, Throwable failure) {
    unansweredInARow = failure == null || failure instanceof HandlerException ? 0 : unansweredInARow + 1;
    if (failure == null) {
      done++;
    } else if (!(failure instanceof BoroughException known) || unansweredInARow >= AT_ONCE) {
      return Future.failedFuture(failure);
    } else if (++refused <= MAX_CAUSES) {
      causes.put(name, known instanceof HandlerException refusal ? RunRefusals.failureOf(null, refusal)
          : new WorkflowFailure(null, known.httpStatus(), known.code().name(), known.getMessage(), null));
    }
    return Future.succeededFuture();
  }

  private synchronized void beginOne() {
    unfinished++;
  }

  private synchronized void finishOne() {
    if (--unfinished == 0) {
      report.tryComplete(new OrderReport(done, refused, Collections.unmodifiableMap(causes)));
    }
  }
}
