package io.borough.verticles.raft.time;

import io.borough.impl.message.StorageMessages.DueTimer;
import io.borough.impl.topology.ShardId;
import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * What is known of the timers of the shards that a node leads.
 *
 * <p>Stuck timers are those whose failures this node has seen: after a change of leaders they are counted again when
 * they fail again, within ten minutes. Thread: the event loop writes; any may read the numbers. Bound: {@link
 * #MAX_STUCK}.
 */
public final class TimerStats {
  private static final int MAX_STUCK = 10_000;
  private static final long SEEN_NANOS = TimeUnit.MINUTES.toNanos(12); // longer than the longest pause of a timer

  private final Map<Id, Long> failing = new HashMap<>(); // when the last failure of a stuck timer was seen
  private volatile long due;
  private volatile long lateMs;
  private volatile long stuck;
  private volatile long ended;

  private record Id(ShardId shard, String partition, Buffer id) {}

  TimerStats() {}

  /** Returns how many due timers wait in memory or run. A long backlog has more in the store. */
  public long due() {
    return due;
  }

  /** Returns for how many seconds the oldest timer has been due that has not run, or has not ended. */
  public long lateSeconds() {
    return TimeUnit.MILLISECONDS.toSeconds(lateMs);
  }

  /** Returns how many timers have failed so often in a row that they need an operator's attention. */
  public long stuck() {
    return stuck;
  }

  /** Returns how many turns of timers have ended, also by failures, since the node has started. */
  public long ended() {
    return ended;
  }

  void set(long nowDue, long nowLateMs) {
    due = nowDue;
    lateMs = nowLateMs;
    failing.values().removeIf(seen -> System.nanoTime() - seen > SEEN_NANOS);
    stuck = failing.size();
  }

  /** Notes the end of a timer's turn. */
  void ended(ShardId shard, DueTimer timer, boolean isStuck) {
    ended = ended + 1;
    Id id = new Id(shard, timer.partition(), timer.id());
    if (!isStuck) {
      failing.remove(id);
    } else if (failing.size() < MAX_STUCK || failing.containsKey(id)) {
      failing.put(id, System.nanoTime());
    }
  }
}
