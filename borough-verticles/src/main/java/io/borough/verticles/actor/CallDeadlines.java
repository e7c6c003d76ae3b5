package io.borough.verticles.actor;

import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Deadline;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;

/**
 * The deadlines of the calls that one runner's actors have open. Undeploying cancels the timers of a context, so the
 * runner ends these calls itself.
 *
 * <p>Thread: the runner's context. Bound: the open requests of the runner.
 */
final class CallDeadlines {
  /** The request's deadline has passed, and not a time limit that the actor has set itself. */
  static final class Passed extends TimeoutException {
    private static final long serialVersionUID = 1L;
  }

  private final Entry ring = new Entry(null, null); // belongs to no call

  /** Listens for the end of one call. Linked to its neighbours, so that a call allocates no entry of a collection. */
  private static final class Entry implements Handler<AsyncResult<Object>> {
    private final Vertx vertx;
    private final Promise<?> call;
    private Entry before = this;
    private Entry after = this;
    private long timer = -1; // no timer: the ids of Vert.x begin at 0

    Entry(Vertx vertx, Promise<?> call) {
      this.vertx = vertx;
      this.call = call;
    }

    void start(long ms) {
      if (!call.future().isComplete()) {
        timer = vertx.setTimer(ms, fired -> call.tryFail(new Passed()));
      }
    }

    @Override
    public void handle(AsyncResult<Object> ended) {
      before.after = after;
      after.before = before;
      vertx.cancelTimer(timer);
    }
  }

  /** Fails a call with {@link Passed} unless it ends in time. The promise belongs to the runner's context. */
  void add(Vertx vertx, Promise<?> call, long ms) {
    link(vertx, call).start(ms);
  }

  /**
   * Does as {@link #add} for a call that waits in a task before this one. Most calls end within their task, and then
   * set no timer, which would wake an event loop.
   */
  void addLater(Context context, Promise<?> call, Deadline deadline) {
    Entry entry = link(context.owner(), call);
    CallerContext.runLater(context, () -> entry.start(deadline.remainingMs() + 1)); // it is rounded down
  }

  @SuppressWarnings("unchecked") // the deadline does not look at the result
  private Entry link(Vertx vertx, Promise<?> call) {
    Entry entry = new Entry(vertx, call);
    entry.before = ring.before;
    entry.after = ring;
    ring.before.after = entry;
    ring.before = entry;
    ((Promise<Object>) call).future().onComplete(entry);
    return entry;
  }

  /** Fails all open calls. */
  void failAll(Throwable cause) {
    List<Promise<?>> open = new ArrayList<>(); // a copy, because the end of one call may end others
    for (Entry each = ring.after; each != ring; each = each.after) {
      open.add(each.call);
    }
    open.forEach(call -> call.tryFail(cause));
  }
}
