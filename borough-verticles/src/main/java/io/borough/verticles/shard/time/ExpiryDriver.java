package io.borough.verticles.shard.time;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.async.Scheduler;
import io.borough.impl.invariant.OwnerThread;
import io.borough.impl.probe.Probes;
import io.borough.impl.topology.FeatureLevel;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.statemachine.ShardStore;
import java.util.LinkedHashSet;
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
 * log's clock from it, and can go on from there as the next leader. Thread: the event loop. Bound: one entry in
 * flight for each group.
 */
public final class ExpiryDriver {
  public static final int FIRST_LIMIT = 256;
  public static final int LAST_LIMIT = 2_048; // a few milliseconds of the shard's time
  public static final long LONGEST_PAUSE_MS = 100;
  /** About as long as the removal takes: half of the shard's time is left. */
  public static final long SHORTEST_PAUSE_MS = 3;
  public static final long MAX_SILENCE_MS = 60_000;

  /** How many entries are removed at once, and the pause after it. */
  private record Pace(int limit, long pauseMs) {
    static Pace first() {
      return new Pace(Probes.limit("the first batch of expiries", FIRST_LIMIT, 4), LONGEST_PAUSE_MS);
    }

    static Pace fastest() {
      return new Pace(Probes.limit("the largest batch of expiries", LAST_LIMIT, 8), SHORTEST_PAUSE_MS);
    }

    Pace faster() {
      int most = fastest().limit;
      return limit < most ? new Pace(Math.min(most, 2 * limit), pauseMs)
          : new Pace(limit, Math.max(SHORTEST_PAUSE_MS, pauseMs / 2));
    }
  }

  private final Scheduler timer;
  private final FeatureLevel features;
  private final DueAlarm<LedShard> alarm;
  private final Set<LedShard> busy = new LinkedHashSet<>(); // with an entry in flight, or in the pause after it
  private final OwnerThread owner = new OwnerThread();

  /**
   * Creates a driver.
   *
   * @param pollMs the time between two calls of {@link #poll}
   */
  public ExpiryDriver(Scheduler timer, FeatureLevel features, long pollMs) {
    this.timer = timer;
    this.features = features;
    this.alarm = new DueAlarm<>(timer, pollMs);
  }

  /** Plans the removal of what expires before the next call. Entries that are written meanwhile wait for that call. */
  public void poll(LedShard shard) {
    proceed(shard, Pace.first());
  }

  /** Returns when the shard needs its next entry from this node. */
  private static long dueMs(LedShard shard) {
    long nextMs = shard.nextExpiryMs();
    return nextMs == ShardStore.NEVER || !shard.mayPropose() ? ShardStore.NEVER
        : Math.min(nextMs, shard.appliedMs() + MAX_SILENCE_MS);
  }

  private void proceed(LedShard shard, Pace pace) {
    assert owner.isCurrent();
    long dueMs = busy.contains(shard) ? ShardStore.NEVER : dueMs(shard);
    if (dueMs != ShardStore.NEVER && alarm.isDue(shard, dueMs, shard.clockMs(), () -> poll(shard))) {
      propose(shard, shard.isExpiring() ? Pace.fastest() : pace);
    }
  }

  private void propose(LedShard shard, Pace pace) {
    int level = features.level();
    assert !busy.contains(shard) || broken("shard " + shard.shard() + " gets a second entry of expiry at once");
    assert pace.limit() > 0 && pace.limit() <= LAST_LIMIT && pace.pauseMs() >= SHORTEST_PAUSE_MS
        || broken("expiry runs beyond its bounds, at " + pace);
    busy.add(shard);
    shard.propose(timeMs -> LogEntry.expire(level, timeMs, pace.limit()), () -> {
      Pace next = shard.nextExpiryMs() <= shard.clockMs() ? pace.faster() : Pace.first();
      Runnable resume = () -> {
        busy.remove(shard);
        proceed(shard, next);
      };
      if (dueMs(shard) <= shard.clockMs() + pace.pauseMs()) {
        timer.after(pace.pauseMs(), resume);
      } else {
        resume.run();
      }
    });
  }
}
