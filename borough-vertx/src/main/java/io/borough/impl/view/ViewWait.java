package io.borough.impl.view;

import io.borough.Change;
import io.borough.ChangeCursor;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.UnavailableException;
import io.borough.impl.async.Backoff;
import io.borough.impl.async.Contexts;
import io.borough.impl.async.Deadline;
import io.borough.impl.error.Failures;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntSupplier;

/** One caller's wait for a view: it reads the view's head until that is far enough. Thread: the caller's context. */
final class ViewWait {
  private static final Backoff POLLS = new Backoff(2, 100);

  private final ViewHost host;
  private final String name;
  private final ViewStore store;
  private final Context context;
  private final Deadline deadline;
  private final Promise<ViewHead> done;
  private ViewHead seen; // null while there is no head
  private boolean answered; // the head has been read
  private Throwable lastFailure; // of the last poll
  private ViewScope targetScope;
  private ChangeCursor target; // includes the awaited writes; null until it is read
  private List<Change> lacking = List.of(); // the first awaited changes, as the last probe has found them

  ViewWait(ViewHost host, String name, ViewStore store, Context context, Deadline deadline) {
    this.host = host;
    this.name = name;
    this.store = store;
    this.context = context;
    this.deadline = deadline;
    this.done = Contexts.promise(context);
  }

  /**
   * Waits for the end of the first build.
   *
   * @param declared whether this node keeps the view, whose head may therefore be about to be stored
   */
  Future<ViewHead> forRows(BooleanSupplier declared) {
    return until(head -> head == null && !declared.getAsBoolean() ? Future.failedFuture(absent(name))
        : Future.succeededFuture(head != null && head.builds().served() != ViewHead.NONE));
  }

  /**
   * Waits for the end of the first build that has totals.
   *
   * @param declared returns the version that this node keeps, which may not be stored yet; or 0
   */
  Future<ViewHead> forTotals(IntSupplier declared) {
    return until(head -> {
      if (head != null && head.builds().servedTotals() != null) {
        return Future.succeededFuture(true);
      }
      if (head == null && declared.getAsInt() == 0) {
        throw absent(name);
      } else if (head != null && head.scope().totals() == null && head.version() >= declared.getAsInt()) {
        throw Failures.received(ErrorCode.NO_TOTALS.failure("the view " + name + " has no totals in its version "
            + head.version() + "; list its rows, or declare a higher version whose function is made by withTotals"));
      }
      return Future.succeededFuture(false);
    });
  }

  /**
   * Waits for the writes of a partition up to a revision, or without a partition for all acknowledged writes.
   *
   * @param version what this node has declared, which may not be stored yet; or 0
   */
  Future<Void> forWrites(int version, String partition, long revision) {
    return until(head -> head == null || head.version() < version ? Future.succeededFuture(false)
        : hasWrites(head, partition, revision)).mapEmpty();
  }

  /** Waits until a keeper goes on from a head that has long lacked changes. */
  Future<ViewHead> forKeeper(ViewHead old) {
    return until(head -> Future.succeededFuture(head == null || head.isBuilding() || head.timeMs() != old.timeMs()))
        .recover(cause -> Future.failedFuture(!ViewStore.has(cause, ErrorCode.VIEW_BEHIND) ? cause
            : halted(name, "it has stored no change for over a minute: no node keeps its version " + old.version()
                + ", or its function hangs")));
  }

  private Future<Boolean> hasWrites(ViewHead head, String partition, long revision) {
    if (partition != null && !head.scope().includes(partition)) {
      throw ViewDeclaration.invalid("the view " + name + " does not follow the partition " + partition);
    } else if (head.isBuilding()) {
      return Future.succeededFuture(false);
    } else if (partition != null && head.cursor().includes(partition, revision)) {
      return Future.succeededFuture(true);
    }
    ViewProbe probe = new ViewProbe(host, head.scope(), context);
    if (!head.scope().equals(targetScope)) {
      return probe.present(deadline).compose(present -> {
        if (partition != null && !present.includes(partition, revision)) {
          throw ViewDeclaration.invalid("no write of " + partition + " has the revision " + revision + " yet");
        }
        target = present;
        targetScope = head.scope();
        lacking = List.of();
        return hasWrites(head, partition, revision);
      });
    } else if (!lacking.stream().allMatch(change -> head.cursor().includes(change.partition(), change.revision()))) {
      return Future.succeededFuture(false);
    }
    return probe.between(head.cursor(), target,
        change -> partition == null || partition.equals(change.partition()) && change.revision() <= revision, deadline)
        .map(found -> {
          lacking = found;
          return found.isEmpty();
        });
  }

  private Future<ViewHead> until(Function<ViewHead, Future<Boolean>> condition) {
    long timer = Contexts.setTimer(context, Math.max(1, deadline.remainingMs()), late -> done.tryFail(lateness()));
    poll(condition, 0);
    return done.future().onComplete(ended -> context.owner().cancelTimer(timer));
  }

  private void poll(Function<ViewHead, Future<Boolean>> condition, int polls) {
    if (done.future().isComplete()) {
      return;
    }
    store.head().compose(head -> {
      seen = head;
      answered = true;
      return condition.apply(head);
    }).onComplete(holds -> {
      lastFailure = holds.cause();
      if (holds.succeeded() && holds.result()) {
        done.tryComplete(seen);
      } else if (holds.succeeded() || isLost(lastFailure)
          || lastFailure instanceof UnavailableException && !ViewStore.has(lastFailure, ErrorCode.STOPPED)) {
        Contexts.setTimer(context, POLLS.delayMs(polls), later -> poll(condition, polls + 1));
      } else {
        done.tryFail(lastFailure);
      }
    });
  }

  private BoroughException lateness() {
    if (answered && seen == null) {
      return absent(name);
    }
    String reason = seen != null && seen.failure() != null ? whyStuck(seen)
        : lastFailure != null ? Failures.messageOf(lastFailure)
        : seen == null ? "its partition did not answer"
        : seen.isBuilding() ? "the node " + seen.node() + " is building it"
        : "the node " + seen.node() + " has not stored the changes yet";
    return ErrorCode.VIEW_BEHIND.failure("the view " + name + " did not catch up in time: " + reason);
  }

  static String whyStuck(ViewHead head) {
    return "it is stuck at an entry of " + head.failure().partition() + ": " + head.failure().message();
  }

  /** Returns the failure of a plain read of a view whose rows have stopped following its partitions. */
  static BoroughException halted(String name, String reason) {
    return Failures.received(ErrorCode.VIEW_BEHIND.failure(
        "the view " + name + " lacks rows, so only a dated read gets the others; " + reason));
  }

  /** Returns whether a feed has failed because of the stored cursor, which the follower is going to replace. */
  static boolean isLost(Throwable cause) {
    return ViewStore.has(cause, ErrorCode.COMPACTED) || ViewStore.has(cause, ErrorCode.INVALID_CURSOR);
  }

  static BoroughException absent(String name) {
    return Failures.received(ErrorCode.NO_SUCH_VIEW.failure("there is no view " + name));
  }
}
