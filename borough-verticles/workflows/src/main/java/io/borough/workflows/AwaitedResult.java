package io.borough.workflows;

import io.borough.Borough;
import io.borough.Subscription;
import io.borough.error.HandlerException;
import io.borough.workflows.impl.RunRow;
import io.vertx.core.Future;
import io.vertx.core.Promise;

/**
 * Follows the statuses of a run until it has ended. A read cannot wait for that, because it would delay the run's
 * turns.
 *
 * <p>Thread: the context of the caller.
 */
final class AwaitedResult<R> {
  /** Asks {@code watch} for the present status and the last one only. Code that ignores it sends the others too. */
  static final String HEADER = "workflow-awaits-result";

  private final Promise<R> result = Promise.promise();
  private final Subscription<WorkflowStatus<R>> statuses;
  private long received; // the cursor; a status's own number falls after a rewind, and its end would then be skipped
  private String id; // of the run; null before its first status

  private AwaitedResult(Borough borough, Workflow<?, R> run) {
    statuses = borough.follow(0L, after -> run.watch(), status -> ++received);
  }

  static <R> Future<R> of(Borough borough, Workflow<?, R> run) {
    return Future.<R>succeededFuture().compose(none -> new AwaitedResult<>(borough, run).begin());
  }

  private Future<R> begin() {
    statuses.exceptionHandler(result::tryFail).endHandler(ended -> endOfStream()).handler(this::take);
    return result.future();
  }

  /** The stream ends by itself after the run's last status. */
  private void take(WorkflowStatus<R> status) {
    id = id == null ? status.id() : id;
    if (!RunRow.areRoundsOfOneRun(id, status.id())) {
      statuses.close();
      fail(new WorkflowFailure(null, 404, "NO_RUN", "the awaited run has been cleared, and another has begun", null));
    } else if (status.state() == WorkflowState.SUCCEEDED) {
      result.tryComplete(status.result());
    } else if (status.state().hasEnded()) {
      fail(status.failure());
    }
  }

  private void endOfStream() {
    if (!result.future().isComplete()) {
      fail(new WorkflowFailure(null, 500, "NO_RESULT", "the stream of watch() has ended before its run", null));
    }
  }

  /** The failure is another actor's answer, so a caller's turn that lets it pass has not refused by itself. */
  private void fail(WorkflowFailure failure) {
    result.tryFail(HandlerException.received(failure.status(), failure.reason(), failure.message(), failure.body()));
  }
}
