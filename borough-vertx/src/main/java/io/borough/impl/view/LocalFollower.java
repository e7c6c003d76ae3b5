package io.borough.impl.view;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.Entry;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Backoff;
import io.borough.impl.async.Deadline;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import java.util.function.Consumer;

/**
 * Runs this node's {@link ViewFollower} of one view, at most one at a time. When a follower ends, this class remembers
 * how long the next one must wait, and whether the next one can use the stored cursor.
 *
 * <p>Thread: the keeper's context; any thread may call {@link #status}.
 */
final class LocalFollower {
  private static final Backoff RETRIES = new Backoff(500, 10_000);

  /** What the metrics show of a view on this node. */
  record Status(boolean following, boolean building, boolean stuck, long lagMs, long skipped, long generation) {
    static final Status NOT_FOLLOWING = new Status(false, false, false, 0, 0, ViewHead.NONE);
  }

  private final Context context;
  private final ViewHost host;
  private final ViewDeclaration declared;
  private final ViewStore store;
  private final Consumer<Throwable> warn;
  private ViewFollower running; // null while this node does not follow
  private boolean cursorRefused; // the feed has refused the stored cursor, so the next follower reads a snapshot
  private int failures; // how many followers in a row have failed before their first write
  private Deadline backoffEnd; // counts only while there are such failures
  private volatile Status status = Status.NOT_FOLLOWING;

  LocalFollower(Context context, ViewHost host, ViewDeclaration declared, ViewStore store, Consumer<Throwable> warn) {
    this.context = context;
    this.host = host;
    this.declared = declared;
    this.store = store;
    this.warn = warn;
  }

  Status status() {
    return status;
  }

  /** Returns whether no follower runs, and the backoff after a failed one has ended. */
  boolean mayStart() {
    return running == null && (failures == 0 || backoffEnd.hasPassed());
  }

  /** Starts a follower at the head into which this node has just written its name. */
  void start(ViewHead head) {
    assert running == null || broken("a second follower of the view " + declared.name() + " starts on one node");
    ViewFollower started = new ViewFollower(context, host, declared, store, head, cursorRefused, warn);
    running = started;
    started.ended().onComplete(end -> ended(end, started.head().revision() != head.revision()));
  }

  /** Lets a running follower do its periodic work, and refreshes the status. */
  void tick() {
    ViewFollower follower = running;
    if (follower != null) {
      follower.tick();
      ViewHead head = follower.head();
      status = new Status(true, head.isBuilding(), head.failure() != null, follower.lagMs(), head.builds().skipped(),
          head.written());
    }
  }

  /**
   * Stops the follower if another node or an erasure has replaced its head. A newer head alone does not prove that,
   * because the reply to the follower's own write may still be on its way.
   *
   * @param heartbeat null when the view has none
   */
  void stopIfReplaced(ViewHead stored, Entry heartbeat) {
    if (running == null || stored.revision() <= running.head().revision()) {
      return;
    }
    ViewHead own = running.head();
    boolean stoppedByErasure =
        heartbeat != null && heartbeat.revision() > own.revision() && ViewLayout.STOP.equals(heartbeat.value());
    if (!own.node().equals(stored.node()) || !own.id().equals(stored.id()) || stoppedByErasure) {
      stop();
    }
  }

  void stop() {
    if (running != null) {
      running.close();
    }
  }

  private void ended(AsyncResult<Void> end, boolean hasWritten) {
    running = null;
    status = Status.NOT_FOLLOWING;
    cursorRefused = ViewStore.has(end.cause(), ErrorCode.INVALID_CURSOR);
    if (end.succeeded() || hasWritten) {
      failures = 0;
    } else {
      backoffEnd = Deadline.after(host.ticker(), RETRIES.delayMs(failures));
      failures++;
    }
    if (end.failed() && !cursorRefused) {
      warn.accept(end.cause());
    }
  }
}
