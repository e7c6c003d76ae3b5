package io.borough.verticles.chore;

import io.borough.impl.async.Deadline;
import io.borough.impl.async.Ticker;
import io.borough.impl.error.Failures;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Takes the steps of a job one at a time, pauses between them, and remembers why the last one has failed. It sets no
 * timer: its owner polls, chooses the step, and offers it.
 *
 * <p>Thread: the owner's event loop, on which the steps must complete too.
 */
public final class Chore {
  private static final long RETRY_MS = 1_000;

  private final Ticker ticker;
  private final ToLongFunction<AsyncResult<?>> pauseMs;
  private Deadline next; // null during a step
  private String failure = "";

  /** Creates a chore that pauses for so long after each step, and for at least a second after a failure. */
  public Chore(Ticker ticker, long pauseMs) {
    this(ticker, ended -> ended.failed() ? Math.max(pauseMs, RETRY_MS) : pauseMs);
  }

  /** Creates a chore whose pause depends on how the step has ended. */
  public Chore(Ticker ticker, ToLongFunction<AsyncResult<?>> pauseMs) {
    this.ticker = ticker;
    this.pauseMs = pauseMs;
    this.next = Deadline.after(ticker, 0);
  }

  /** Returns whether a step has begun and not ended. */
  public boolean isRunning() {
    return next == null;
  }

  /** Returns whether a step would begin: none is running, and the pause has ended. */
  public boolean isReady() {
    return next != null && next.hasPassed();
  }

  /** Begins a step if the chore is ready. A step that throws has failed. */
  public void run(Supplier<Future<?>> step) {
    if (!isReady()) {
      return;
    }
    next = null;
    Future.succeededFuture().compose(begun -> step.get().mapEmpty()).onComplete(ended -> {
      failure = ended.failed() ? ": " + Failures.messageOf(ended.cause()) : "";
      next = Deadline.after(ticker, pauseMs.applyAsLong(ended));
    });
  }

  /** Returns a sentence, followed by the reason of the last step's failure if there is one. */
  public String explain(String sentence) {
    return sentence + failure;
  }
}
