package io.borough.verticles.shard.timer;

import io.borough.impl.async.Ticker;
import io.borough.impl.message.StatusMessages.Affected;
import io.borough.impl.message.timer.TimerMessages.DueTimer;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.metrics.MetricRegistrar;
import io.borough.verticles.metrics.MetricSource;
import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * What is known of the timers of the shards that a node leads.
 *
 * <p>Stuck timers are those whose failures this node has seen: after a change of leaders they are counted again when
 * they fail again, within ten minutes. Thread: the event loop writes; any may read the metrics. Bound: {@link
 * #MAX_STUCK}.
 */
public final class TimerStats implements MetricSource {
  private static final int MAX_STUCK = 10_000;
  private static final long SEEN_NANOS = TimeUnit.MINUTES.toNanos(12); // longer than the longest pause of a timer

  private final Ticker ticker;
  private final Map<Id, Long> failing = new HashMap<>(); // when the last failure of a stuck timer was seen
  private volatile long due; // those in memory; a long backlog has more in the store
  private volatile long lateMs;
  private volatile Affected stuck = Affected.NONE;
  private volatile long ended;

  private record Id(ShardId shard, String partition, Buffer id) {}

  TimerStats(Ticker ticker) {
    this.ticker = ticker;
  }

  @Override
  public void registerMetrics(MetricRegistrar metrics) {
    metrics.register("borough.timers.due", "Timers whose time has come and whose turns wait or run", () -> due);
    metrics.register("borough.timers.late.seconds", "For how long the oldest timer has been due",
        () -> TimeUnit.MILLISECONDS.toSeconds(lateMs));
    metrics.register("borough.timers.stuck", "Timers whose turns have failed ten times in a row, or more often",
        () -> stuck.count());
    metrics.register("borough.timers.ended.total", "Turns of timers that have ended, also by failures", () -> ended);
  }

  void set(long nowDue, long nowLateMs) {
    due = nowDue;
    lateMs = nowLateMs;
    failing.values().removeIf(seen -> ticker.nanos() - seen > SEEN_NANOS);
    stuck = Affected.of(failing.size(), failing.keySet().stream().map(Id::partition));
  }

  /** Returns for how long the oldest timer has been due. Any thread. */
  public long lateMs() {
    return lateMs;
  }

  /** Returns the stuck timers. Any thread. */
  public Affected stuck() {
    return stuck;
  }

  /** Notes the end of a timer's turn. */
  void ended(ShardId shard, DueTimer timer, boolean isStuck) {
    ended = ended + 1;
    Id id = new Id(shard, timer.partition(), timer.id());
    if (!isStuck) {
      failing.remove(id);
    } else if (failing.size() < MAX_STUCK || failing.containsKey(id)) {
      failing.put(id, ticker.nanos());
    }
  }
}
