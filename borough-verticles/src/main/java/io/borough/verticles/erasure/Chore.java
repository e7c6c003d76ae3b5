package io.borough.verticles.erasure;

import io.borough.error.Failures;
import io.borough.impl.async.Deadline;
import io.borough.impl.async.Ticker;
import io.vertx.core.Future;
import java.util.function.Supplier;

/** Work that is repeated, one run at a time, and that remembers why its last run has failed. Thread: the event loop. */
final class Chore {
  private static final long RETRY_MS = 1_000;

  private final Ticker ticker;
  private final long pauseMs;
  private Deadline next; // null during a run
  private String failure = "";

  /** Creates a chore that pauses for so long after each run. */
  Chore(Ticker ticker, long pauseMs) {
    this.ticker = ticker;
    this.pauseMs = pauseMs;
    this.next = Deadline.after(ticker, 0);
  }

  /** Begins a run, unless one is open or its pause lasts. */
  void run(Supplier<Future<?>> work) {
    if (next == null || !next.hasPassed()) {
      return;
    }
    next = null;
    Future.succeededFuture().compose(begun -> work.get().mapEmpty()).onComplete(ended -> {
      failure = ended.failed() ? ": " + Failures.messageOf(ended.cause()) : "";
      next = Deadline.after(ticker, ended.failed() ? Math.max(pauseMs, RETRY_MS) : pauseMs);
    });
  }

  /** Returns a sentence, followed by the reason of the last run's failure if there is one. */
  String explain(String sentence) {
    return sentence + failure;
  }
}
