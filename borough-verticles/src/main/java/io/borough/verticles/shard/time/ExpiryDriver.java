package io.borough.verticles.shard.time;

import io.borough.impl.async.Scheduler;
import io.borough.impl.command.LogEntry;
import io.borough.impl.topology.FeatureLevel;
import io.borough.verticles.statemachine.ShardStore;
import java.util.HashSet;
import java.util.Set;

/**
 * Makes the shards that this node leads remove what has expired: proposes an entry of the log for it, which every
 * replica applies alike.
 *
 * <p>Paced, so that ordinary writes go on while millions of entries are due: after an entry that removes some, a pause
 * follows. While something is left due, the next entry removes more, up to a bound, and from there on the pauses get
 * shorter: a shard removes as much as is written to it. A new leader for which callers wait ({@link InitialExpiry})
 * removes at the fastest pace.
 *
 * <p>While anything expires, the log gets an entry at least once a minute. A replica that has come back learns the
 * log's clock from it, and can go on from there as the next leader. Thread: the event loop. Bound: one timer or one
 * entry in flight for each group.
 */
public final class ExpiryDriver {
  static final int FIRST_LIMIT = 256;
  static final int LAST_LIMIT = 2_048; // a few milliseconds of the shard's time
  static final long LONGEST_PAUSE_MS = 100;
  static final long SHORTEST_PAUSE_MS = 3; // about as long as the removal takes: half of the shard's time is left
  static final long MAX_SILENCE_MS = 60_000;

  /** How many entries are removed at once, and the pause after it. */
  private record Pace(int limit, long pauseMs) {
    private static final Pace FIRST = new Pace(FIRST_LIMIT, LONGEST_PAUSE_MS);
    private static final Pace FASTEST = new Pace(LAST_LIMIT, SHORTEST_PAUSE_MS);

    Pace faster() {
      return limit < LAST_LIMIT ? new Pace(Math.min(LAST_LIMIT, 2 * limit), pauseMs)
          : new Pace(limit, Math.max(SHORTEST_PAUSE_MS, pauseMs / 2));
    }
  }

  private final Scheduler timer;
  private final FeatureLevel features;
  private final long lookMs;
  private final Set<LedShard> planned = new HashSet<>(); // with a timer or an entry in flight

  /**
   * Creates a driver.
   *
   * @param lookMs the time between two calls of {@link #poll}
   */
  public ExpiryDriver(Scheduler timer, FeatureLevel features, long lookMs) {
    this.timer = timer;
    this.features = features;
    this.lookMs = lookMs;
  }

  /** Plans the removal of what expires before the next call. Entries that are written meanwhile wait for that call. */
  public void poll(LedShard shard) {
    if (!planned.contains(shard)) {
      plan(shard, Pace.FIRST, 0);
    }
  }

  private void plan(LedShard shard, Pace pace, long pauseMs) {
    long nextMs = shard.nextExpiryMs();
    if (nextMs == ShardStore.NEVER || !shard.mayPropose()) {
      return;
    }
    long dueMs = Math.min(nextMs, shard.appliedMs() + MAX_SILENCE_MS);
    long waitMs = Math.max(pauseMs, dueMs - shard.clockMs());
    if (waitMs > Math.max(lookMs, pauseMs)) {
      return;
    }
    planned.add(shard);
    if (waitMs <= 0) {
      propose(shard, shard.isExpiring() ? Pace.FASTEST : pace);
    } else {
      timer.after(waitMs, () -> {
        planned.remove(shard);
        plan(shard, pace, 0);
      });
    }
  }

  private void propose(LedShard shard, Pace pace) {
    int level = features.level();
    shard.propose(timeMs -> LogEntry.expire(level, timeMs, pace.limit()), () -> {
      planned.remove(shard);
      boolean behind = shard.nextExpiryMs() <= shard.clockMs();
      plan(shard, behind ? pace.faster() : Pace.FIRST, pace.pauseMs());
    });
  }
}
