package io.borough.verticles.raft;

import io.borough.Timer;
import io.borough.impl.command.LogEntry;
import io.borough.impl.message.HandlerMessages.FireTimer;
import io.borough.impl.message.HandlerMessages.TimerFired;
import io.borough.impl.message.StorageMessages.DueTimer;
import io.borough.impl.message.StorageMessages.DueTimers;
import io.borough.impl.message.StorageMessages.DueTimersRequest;
import io.borough.impl.transport.Messenger;
import io.borough.impl.wire.WireMessage;
import io.borough.verticles.statemachine.ShardStore;
import io.vertx.core.Future;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Makes the timers of the shards that this node leads run their turns when they are due, the oldest first. Their time
 * is that of the voters' clocks: the log's clock with its lag, which can be hours for days after an outage.
 *
 * <p>Paced, so that requests go on while millions of timers are due after a night without a cluster: a shard begins at
 * most {@link #MAX_ROUND} of them in {@link #ROUND_MS}. A timer that was refused, because its node has no actors yet or
 * too many requests, comes again after {@link #AGAIN_MS}, or later when many are: they must leave time to those behind
 * them. What a turn has done is stored with its timer, not here: this class may forget everything at any time.
 *
 * <p>Thread: the event loop. Bounds for each shard: {@link #MAX_RUNNING} turns, {@link #MAX_REFUSED} timers that were
 * refused, and one timer or one read.
 */
final class TimerDriver {
  static final int MAX_ROUND = 64;
  static final long ROUND_MS = 128; // 500 timers a second; their writes share entries, and other writes have the rest
  static final int MAX_RUNNING = 128;
  static final int MAX_REFUSED = 1_000;
  static final long AGAIN_MS = 1_000;
  private static final long READ_MS = 10_000;
  private static final long FIRE_MS = 60_000; // to wait for other turns of the partition, and to run for 30 s

  /** Reaches the node's storage and handlers. */
  @FunctionalInterface
  interface Services {
    <R extends WireMessage> Future<R> request(WireMessage message, long timeoutMs);
  }

  /** The services of this node. */
  record OwnServices(Messenger messenger) implements Services {
    @Override
    public <R extends WireMessage> Future<R> request(WireMessage message, long timeoutMs) {
      return messenger.request(messenger.busId(), message, timeoutMs);
    }
  }

  private final ExpiryDriver.Scheduler timer;
  private final Services services;
  private final long lookMs;
  private final Set<LedShard> planned = new HashSet<>(); // whose due timers are about to be read
  private final Map<LedShard, Set<DueTimer>> running = new HashMap<>(); // with those that were refused
  private final Map<LedShard, Integer> refused = new HashMap<>(); // how many of them are not to come again yet
  private final TimerStats stats = new TimerStats();

  /**
   * Creates a driver.
   *
   * @param lookMs the time between two calls of {@link #poll}
   */
  TimerDriver(ExpiryDriver.Scheduler timer, Services services, long lookMs) {
    this.timer = timer;
    this.services = services;
    this.lookMs = lookMs;
  }

  /** Plans the timers that are due before the next call. Those that are set meanwhile wait for that call. */
  void poll(LedShard shard) {
    if (!planned.contains(shard)) {
      plan(shard, 0);
    }
  }

  /** Returns what is known of the timers, as {@link #measure} found it last. */
  TimerStats stats() {
    return stats;
  }

  /** Measures how far the timers of a node's shards are behind. */
  void measure(Collection<? extends LedShard> shards) {
    long lateMs = 0;
    for (LedShard shard : shards) {
      if (shard.nextTimerMs() != ShardStore.NEVER && shard.mayPropose()) {
        lateMs = Math.max(lateMs, nowMs(shard) - shard.nextTimerMs());
      }
    }
    stats.set(running.values().stream().mapToInt(Set::size).sum(), lateMs);
  }

  private void plan(LedShard shard, long pauseMs) {
    long nextMs = shard.nextTimerMs();
    if (nextMs == ShardStore.NEVER || !shard.mayWrite()) {
      return;
    }
    long waitMs = Math.max(pauseMs, nextMs - nowMs(shard));
    if (waitMs > Math.max(lookMs, pauseMs)) {
      return;
    }
    planned.add(shard);
    if (waitMs <= 0) {
      begin(shard);
    } else {
      timer.after(waitMs, () -> begin(shard));
    }
  }

  /** Returns the time by which timers run. A lag that the log says too large does not have them run early. */
  private static long nowMs(LedShard shard) {
    long saidMs = shard.appliedClockLagMs();
    Long lagMs = shard.clockLagMs();
    return LogEntry.timersMs(shard.clockMs(), lagMs == null ? saidMs : Math.min(saidMs, lagMs));
  }

  private void begin(LedShard shard) {
    Set<DueTimer> open = running.getOrDefault(shard, Set.of());
    int waiting = refused.getOrDefault(shard, 0);
    if (open.size() - waiting > MAX_RUNNING - MAX_ROUND || waiting > MAX_REFUSED - MAX_RUNNING || !shard.mayWrite()) {
      again(shard);
      return;
    }
    long nowMs = nowMs(shard);
    DueTimersRequest due = new DueTimersRequest(shard.shard(), nowMs, open.size() + MAX_ROUND);
    services.<DueTimers>request(due, READ_MS)
        .onSuccess(found -> found.timers().forEach(each -> fire(shard, each, nowMs)))
        .onComplete(done -> again(shard));
  }

  private void again(LedShard shard) {
    planned.remove(shard);
    plan(shard, ROUND_MS);
  }

  private void fire(LedShard shard, DueTimer due, long nowMs) {
    if (!running.computeIfAbsent(shard, first -> new HashSet<>()).add(due)) {
      return;
    }
    FireTimer message = new FireTimer(shard.shard(), due.partition(), due.id(), due.atMs(), nowMs);
    services.<TimerFired>request(message, FIRE_MS)
        .onSuccess(fired -> {
          stats.ended(shard.shard(), due, fired.failures() >= Timer.STUCK_FAILURES);
          ended(shard, due);
        })
        .onFailure(cause -> refused(shard, due));
  }

  private void refused(LedShard shard, DueTimer due) {
    int waiting = refused.merge(shard, 1, Integer::sum);
    timer.after(AGAIN_MS * (1 + waiting / MAX_RUNNING), () -> {
      refused.computeIfPresent(shard, (led, count) -> count == 1 ? null : count - 1);
      ended(shard, due);
    });
  }

  private void ended(LedShard shard, DueTimer due) {
    Set<DueTimer> open = running.get(shard);
    open.remove(due);
    if (open.isEmpty()) {
      running.remove(shard);
    }
  }
}
