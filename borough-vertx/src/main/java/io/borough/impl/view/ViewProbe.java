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
  Future<ChangeCursor> present(Deadline deadline) {
    return start(null, deadline);
  }

  /** Returns whether the history has lost the changes behind a cursor; false also when that is not known. */
  Future<Boolean> isCompacted(ChangeCursor cursor, Deadline deadline) {
    return start(cursor, deadline).map(false).otherwise(cause -> ViewStore.has(cause, ErrorCode.COMPACTED));
  }

  private Future<ChangeCursor> start(ChangeCursor after, Deadline deadline) {
    Promise<ChangeCursor> cursor = Contexts.promise(context);
    ChangeStream feed = host.feed(scope, scope.options().setValues(false).setAfter(after));
    feed.exceptionHandler(cursor::tryFail).handler(change -> { });
    feed.started().onSuccess(started -> cursor.tryComplete(feed.cursor())).onFailure(cursor::tryFail);
    return closing(feed, cursor, deadline);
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
    return closing(feed, result, deadline);
  }

  /** Closes a feed when its result is known. A feed itself waits without a limit for a shard that is unavailable. */
  private <T> Future<T> closing(ChangeStream feed, Promise<T> result, Deadline deadline) {
    long timer = Contexts.setTimer(context, Math.max(1, deadline.remainingMs()),
        late -> result.tryFail(ErrorCode.READ_TIMEOUT.failure("a shard's change feed did not answer in time")));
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
