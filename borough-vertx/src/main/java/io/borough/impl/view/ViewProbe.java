package io.borough.impl.view;

import io.borough.Change;
import io.borough.ChangeCursor;
import io.borough.ChangeStream;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Contexts;
import io.borough.impl.async.Deadline;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Finds the changes that a view lacks, by reading the feed behind its stored cursor without values. So a reader learns
 * that a view is current without a write, and without the help of its follower. Thread: the context that made it.
 */
final class ViewProbe {
  private static final int MAX_CHANGES = 1_000;

  private final ViewHost host;
  private final ViewScope scope;
  private final Context context;

  ViewProbe(ViewHost host, ViewScope scope, Context context) {
    this.host = host;
    this.scope = scope;
    this.context = context;
  }

  /** Returns a cursor that includes every write which was acknowledged before the call. */
  Future<ChangeCursor> present() {
    Promise<ChangeCursor> cursor = Contexts.promise(context);
    ChangeStream feed = host.feed(scope, scope.options().setValues(false));
    feed.exceptionHandler(cursor::tryFail).handler(change -> { });
    feed.started().onSuccess(started -> cursor.tryComplete(feed.cursor())).onFailure(cursor::tryFail);
    return cursor.future().onComplete(done -> feed.close());
  }

  /**
   * Returns the first changes between two cursors that may change rows. Fails with the feed's failure, such as {@code
   * COMPACTED}, and with {@code READ_TIMEOUT} at the deadline.
   *
   * @param wanted says which of them count
   * @return at most 1,000; none only when there are none
   */
  Future<List<Change>> between(ChangeCursor after, ChangeCursor through, Predicate<Change> wanted, Deadline deadline) {
    List<Change> found = new ArrayList<>();
    if (after.includes(through)) {
      return Contexts.succeeded(context, found);
    }
    Promise<List<Change>> result = Contexts.promise(context);
    ChangeStream feed = host.feed(scope, scope.options().setValues(false).setAfter(after));
    feed.exceptionHandler(result::tryFail).handler(change -> {
      if (result.future().isComplete()) {
        return;
      } else if (scope.includes(change) && through.includes(change.partition(), change.revision())
          && wanted.test(change)) {
        found.add(change);
      }
      if (found.size() == MAX_CHANGES || feed.cursor().includes(through)) {
        result.tryComplete(found);
      }
    });
    long timer = Contexts.setTimer(context, Math.max(1, deadline.remainingMs()),
        late -> result.tryFail(ErrorCode.READ_TIMEOUT.failure("the change feed did not answer in time")));
    return result.future().onComplete(done -> {
      context.owner().cancelTimer(timer);
      feed.close();
    });
  }

  /**
   * Calls a task once when a follower should have written: at the first change behind the cursor that may change rows,
   * when the cursor is far behind, or when the feed fails.
   *
   * @return the feed, which the caller closes when it has lost interest
   */
  ChangeStream watch(ChangeCursor after, Runnable due) {
    Promise<Void> once = Promise.promise();
    ChangeStream feed = host.feed(scope, scope.options().setValues(false).setAfter(after));
    once.future().onComplete(first -> {
      feed.close();
      due.run();
    });
    feed.exceptionHandler(once::tryFail).handler(change -> {
      if (scope.includes(change) || feed.cursor().revisionsSince(after) >= 2 * ViewFollower.CHECKPOINT_REVISIONS) {
        once.tryComplete();
      }
    });
    return feed;
  }
}
