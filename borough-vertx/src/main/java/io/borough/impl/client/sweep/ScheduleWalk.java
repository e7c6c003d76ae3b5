package io.borough.impl.client.sweep;

import io.borough.impl.message.ScheduleMessages.CronTimer;
import io.borough.impl.message.ScheduleMessages.SchedulesPage;
import io.borough.impl.message.ScheduleMessages.TimerPlace;
import io.borough.impl.topology.PartitionHash;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;

/** Collects timers by cron from the shards in the order of their arcs, at the pace of {@link PendingWalk}. */
public final class ScheduleWalk {
  private final Pages pages;
  private final LongFunction<Future<Void>> pause;
  private final int limit;
  private final Promise<List<CronTimer>> ended;
  private final List<CronTimer> found = new ArrayList<>();

  /** Reads pages. */
  public interface Pages {
    /** Returns a page of the shard that has a hash. The page's end is never null. */
    Future<SchedulesPage> read(long point, TimerPlace after, int limit);
  }

  /**
   * Creates a walk.
   *
   * @param pause returns a future that completes after so many milliseconds
   */
  public ScheduleWalk(Pages pages, LongFunction<Future<Void>> pause, int limit, Promise<List<CronTimer>> ended) {
    this.pages = pages;
    this.pause = pause;
    this.limit = limit;
    this.ended = ended;
  }

  /** Begins behind a timer, or with null at the first. Finds fewer than the limit only when there are no more. */
  public Future<List<CronTimer>> run(TimerPlace after) {
    read(Future.succeededFuture(), after == null ? 0 : PartitionHash.of(after.partition()), after);
    return ended.future();
  }

  private void read(Future<Void> ready, long point, TimerPlace after) {
    ready.compose(now -> pages.read(point, after, limit - found.size())).onFailure(ended::fail).onSuccess(page -> {
      found.addAll(page.timers());
      if (found.size() >= limit || page.last() == null && page.end() == PendingWalk.LAST_HASH) {
        ended.complete(found);
      } else if (page.last() != null) {
        read(pause.apply(PendingWalk.PAUSE_MS), PartitionHash.of(page.last().partition()), page.last());
      } else {
        read(Future.succeededFuture(), page.end() + 1, null);
      }
    });
  }
}
