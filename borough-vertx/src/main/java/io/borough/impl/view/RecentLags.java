package io.borough.impl.view;

import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/**
 * Shares the measured lags of views among a node's readers, because a measurement asks every shard and a total takes
 * one read. A lag below a second proves a view current for a further second. Thread: any.
 */
final class RecentLags {
  private static final long VALID_MS = 1_000;
  private static final int MAX_VIEWS = 1_024;

  private final ViewHost host;
  private final Context own;
  private final Map<String, Measurement> last = new HashMap<>(); // by the view's id; guarded by this

  /**
   * One measurement of a lag.
   *
   * @param revision of the head that is measured
   * @param previous the result of the measurement before it; null when there is none
   */
  private record Measurement(long revision, long begunNanos, Future<Duration> lag, Duration previous) {}

  /** Creates the lags of one start of a node, which measures on its own context, since a reader's may close. */
  RecentLags(ViewHost host, Context own) {
    this.host = host;
    this.own = own;
  }

  /**
   * Returns the lag of a view that is not being built. Never fails. A measurement is awaited only in its first second,
   * so an unavailable shard delays few readers. After that the previous one counts, because under overload every
   * measurement may be late, while the view is written all the time and is far behind.
   *
   * @param unwritten the time since the view was last written, which is the least lag without a measurement
   * @param caller the context on which the future completes
   */
  Future<Duration> of(ViewHead head, Duration unwritten, Context caller, long timeoutMs,
      Function<Context, Future<Duration>> measure) {
    Measurement shared = recent(head, measure);
    Duration previous = shared.previous();
    return orNull(shared.lag(), caller, Math.min(timeoutMs, VALID_MS - host.msSince(shared.begunNanos())))
        .map(lag -> lag != null ? lag : previous != null && previous.compareTo(unwritten) > 0 ? previous : unwritten);
  }

  /** Returns a future's result on the caller's context, or null when the future fails or takes too long. */
  static <T> Future<T> orNull(Future<T> future, Context caller, long waitMs) {
    if (future.isComplete() || waitMs <= 0) {
      return Future.succeededFuture(future.result());
    }
    Promise<T> result = Contexts.promise(caller);
    long timer = Contexts.setTimer(caller, waitMs, late -> result.tryComplete());
    future.onComplete(done -> result.tryComplete(done.result()));
    return result.future().andThen(known -> caller.owner().cancelTimer(timer));
  }

  private synchronized Measurement recent(ViewHead head, Function<Context, Future<Duration>> measure) {
    Measurement former = last.get(head.id());
    if (former != null && (!former.lag().isComplete() || holdsFor(former, head))) {
      return former;
    } else if (last.size() >= MAX_VIEWS) {
      last.clear();
    }
    Promise<Duration> lag = Promise.promise();
    Measurement begun = new Measurement(head.revision(), host.ticker().nanos(), lag.future(),
        former == null ? null : former.lag().result());
    last.put(head.id(), begun);
    CallerContext.runLater(own, () -> Future.succeededFuture(own).compose(measure).onComplete(lag));
    return begun;
  }

  /** A view that was behind may have caught up with its next write. */
  private boolean holdsFor(Measurement done, ViewHead head) {
    Duration lag = done.lag().result();
    return host.msSince(done.begunNanos()) < VALID_MS
        && (lag != null && lag.toMillis() < VALID_MS || done.revision() == head.revision());
  }
}
