package io.borough.verticles.ring;

import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.error.Failures;
import io.borough.impl.membership.LiveNodes;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;

/**
 * Finds out whether all nodes on the bus have announced themselves, so that a starting node knows all that it can know.
 *
 * <p>Thread: the ring verticle's event loop.
 */
final class AnnouncementCheck {
  private static final long WAIT_NANOS = 3_000_000_000L;
  private static final long MEMBERS_TIMEOUT_MS = 2_000; // the cluster manager may wait for a member that hangs

  private final Context context;
  private final LiveNodes liveNodes;
  private final Runnable changed;
  private final Ticker ticker;
  private final long untilNanos;
  private boolean checking;
  private boolean over;

  /**
   * Begins to wait.
   *
   * @param changed runs when all nodes are found to have announced themselves
   */
  AnnouncementCheck(Context context, LiveNodes liveNodes, Runnable changed, Ticker ticker) {
    this.context = context;
    this.liveNodes = liveNodes;
    this.changed = changed;
    this.ticker = ticker;
    this.untilNanos = ticker.nanos() + WAIT_NANOS;
  }

  /**
   * Returns whether all nodes have announced themselves; or true after three seconds, because this node's cluster must
   * not depend on a node that hangs.
   */
  boolean isOver() {
    over = over || ticker.nanos() - untilNanos > 0;
    if (!over && !checking) {
      checking = true;
      requireAll().onSuccess(all -> over = true).onComplete(checked -> {
        checking = false;
        if (over) {
          changed.run();
        }
      });
    }
    return over;
  }

  /** Fails with {@code UNAVAILABLE} unless all nodes have announced themselves by now. */
  Future<?> requireAll() {
    Promise<List<String>> looked = Promise.promise();
    ticker.environment().timeout(liveNodes.absent(), MEMBERS_TIMEOUT_MS)
        .recover(cause -> Future.failedFuture(ErrorCode.UNAVAILABLE.failure(
            "the cluster manager does not list the members of the bus: " + Failures.messageOf(cause), cause)))
        .onComplete(done -> context.runOnContext(now -> looked.handle(done)));
    return looked.future().compose(absent -> absent.isEmpty() ? Future.succeededFuture()
        : Future.failedFuture(ErrorCode.UNAVAILABLE.failure(
            "all connected nodes must announce themselves; waiting for " + String.join(", ", absent))));
  }
}
