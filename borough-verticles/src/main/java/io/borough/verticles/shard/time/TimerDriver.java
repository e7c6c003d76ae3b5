package io.borough.verticles.shard.time;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.Timer;
import io.borough.impl.async.Scheduler;
import io.borough.impl.async.Ticker;
import io.borough.impl.invariant.OwnerThread;
import io.borough.impl.message.HandlerMessages.FireTimer;
import io.borough.impl.message.HandlerMessages.TimerFired;
import io.borough.impl.message.StorageMessages.DueTimer;
import io.borough.impl.message.StorageMessages.DueTimers;
import io.borough.impl.message.StorageMessages.DueTimersRequest;
import io.borough.impl.probe.Probes;
import io.borough.impl.transport.Messenger;
import io.borough.impl.wire.WireMessage;
import io.borough.verticles.statemachine.ShardStore;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Makes the timers of the shards that this node leads run their turns when they are due. Their time is that of the
 * voters' clocks: the log's clock with its lag, which can be hours for days after an outage.
 *
 * <p>A partition has one batch of timers open, its oldest, and {@link DueTimerQueue} has the partitions take turns. So
 * a partition whose timers do not end takes one place, however many it has.
 *
 * <p>Paced, so that requests go on while millions of timers are due after a night without a cluster: a shard begins at
 * most {@link #ROUND_BATCHES} batches in {@link #ROUND_MS}. While no partition has to wait for that, the batches share
 * {@link #ROUND_FOLLOWERS} further timers, which are cheaper because they are pipelined. A batch that was refused, for
 * example because its node has no actors yet, comes again after {@link #AGAIN_MS}; such batches leave half of a round
 * to the others. What a turn has done is stored with its timer, not here: this class may forget everything at any time.
 *
 * <p>Thread: the event loop. Bounds for each shard: those of its queue, and one read.
 */
public final class TimerDriver {
  static final int ROUND_BATCHES = 64;
  static final int ROUND_FOLLOWERS = 192;
  static final long ROUND_MS = 128; // 500 batches and 2,000 timers a second; other writes have the rest of the log
  static final long AGAIN_MS = 1_000;
  private static final long READ_MS = 10_000;
  private static final long FIRE_MS = 60_000; // to wait for other turns of the partition, and to run for 30 s

  /** Reaches the node's storage and handlers. */
  @FunctionalInterface
  interface Services {
    <R extends WireMessage> Future<R> request(WireMessage message, long timeoutMs);
  }

  /** The services of this node. */
  public record OwnServices(Messenger messenger) implements Services {
    @Override
    public <R extends WireMessage> Future<R> request(WireMessage message, long timeoutMs) {
      return messenger.request(messenger.busId(), message, timeoutMs);
    }
  }

  private final Scheduler timer;
  private final Services services;
  private final DueAlarm<LedShard> alarm;
  private final Map<LedShard, ShardTimers> shards = new LinkedHashMap<>(); // whose timers are due
  private final TimerStats stats;
  private final OwnerThread owner = new OwnerThread();

  /**
   * Creates a driver.
   *
   * @param pollMs the time between two calls of {@link #poll}
   */
  public TimerDriver(Scheduler timer, Services services, long pollMs, Ticker ticker) {
    this.timer = timer;
    this.services = services;
    this.alarm = new DueAlarm<>(timer, pollMs);
    this.stats = new TimerStats(ticker);
  }

  /** Plans the timers that are due before the next call. Those that are set meanwhile wait for that call. */
  public void poll(LedShard shard) {
    assert owner.isCurrent();
    long nextMs = shard.nextTimerMs();
    if (nextMs != ShardStore.NEVER && !shards.containsKey(shard) && shard.mayWrite()
        && alarm.isDue(shard, nextMs, shard.timersMs(), () -> poll(shard))) {
      shards.computeIfAbsent(shard, ShardTimers::new).beginRound();
    }
  }

  /** Forgets the timers that were read from a shard, some of whose partitions are leaving it. */
  public void forget(LedShard shard) {
    assert owner.isCurrent();
    ShardTimers read = shards.remove(shard);
    if (read != null) {
      read.over = true;
    }
  }

  /** Returns what is known of the timers, as {@link #measure} found it last. */
  public TimerStats stats() {
    return stats;
  }

  /** Measures how far the timers of a node's shards are behind, up to a bound. */
  public void measure(Collection<? extends LedShard> hosted, long longestWaitMs) {
    long lateMs = 0;
    for (LedShard shard : hosted) {
      if (shard.nextTimerMs() != ShardStore.NEVER && shard.mayPropose()) {
        lateMs = Math.max(lateMs, shard.timersMs() - shard.nextTimerMs());
      }
    }
    stats.set(shards.values().stream().mapToInt(each -> each.queue.size()).sum(), Math.min(longestWaitMs, lateMs));
  }

  /** The rounds of one shard, from its first due timer until it has none. */
  private final class ShardTimers {
    private final LedShard shard;
    private final DueTimerQueue queue;
    private final int roundBatches = Probes.limit("the batches of timers in a round", ROUND_BATCHES, 4);
    private final int roundFollowers = Probes.limit("the further timers in a round", ROUND_FOLLOWERS, 2);
    private int batches; // that may still begin in this round
    private int followers; // the timers that these batches may have behind their first ones
    private boolean frontIsDue; // new timers have not been looked for in this round
    private boolean frontWasLast;
    private boolean reading;
    private boolean readFailed; // in this round
    private boolean over;

    ShardTimers(LedShard shard) {
      this.shard = shard;
      this.queue = new DueTimerQueue(shard.shard());
    }

    void beginRound() {
      batches = roundBatches;
      followers = roundFollowers;
      queue.allowRetries(roundBatches / 2);
      frontIsDue = true;
      readFailed = false;
      timer.after(ROUND_MS, this::endRound);
      proceed();
    }

    private void endRound() {
      boolean clockWasSetBack = shard.timersMs() < queue.readUpToMs() - ROUND_MS;
      if (over || !shard.mayWrite() || clockWasSetBack || queue.isEmpty() && !reading) {
        over = true;
        shards.remove(shard, this);
        poll(shard);
      } else {
        beginRound();
      }
    }

    private void proceed() {
      assert owner.isCurrent();
      assert over != (shards.get(shard) == this) || broken("shard " + shard.shard() + " has a stray round of timers");
      if (over || !shard.mayWrite()) {
        return;
      }
      boolean mayBeBehind = shard.mayTimersBeBehind(); // first, because another thread applies the lag
      long nowMs = shard.timersMs();
      while (batches > 0 && queue.hasReady() && nowMs >= queue.readUpToMs()) {
        int sharing = Math.max(1, queue.readyForMany());
        List<DueTimer> batch = queue.take(sharing > batches ? 1 : 1 + followers / sharing);
        batches--;
        followers -= batch.size() - 1;
        fire(batch, nowMs, mayBeBehind);
      }
      if (!reading && !readFailed) {
        read(nextRead(nowMs));
      }
    }

    /** Returns the next request to the store, or null. The front and the backlogs alternate. */
    private DueTimersRequest nextRead(long nowMs) {
      DueTimersRequest backlog = frontWasLast ? queue.readBacklog() : null;
      DueTimersRequest front = backlog == null && (frontIsDue || queue.mayCatchUp()) ? queue.readFront(nowMs) : null;
      frontWasLast = front != null;
      frontIsDue &= !frontWasLast;
      return front != null ? front : backlog != null ? backlog : queue.readBacklog();
    }

    private void read(DueTimersRequest request) {
      if (request == null) {
        return;
      }
      assert !reading || broken("shard " + shard.shard() + " reads its due timers twice at once");
      reading = true;
      services.<DueTimers>request(request, READ_MS).onComplete(page -> {
        reading = false;
        if (page.succeeded()) {
          queue.add(request, page.result());
          proceed();
        } else {
          readFailed = true;
          queue.failed(request);
        }
      });
    }

    private void fire(List<DueTimer> batch, long nowMs, boolean mayBeBehind) {
      assert batch.get(batch.size() - 1).atMs() <= nowMs
          || broken("a timer for " + batch.get(batch.size() - 1).atMs() + " fires at " + nowMs);
      assert batches >= 0 && followers >= 0
          || broken("a round is left with " + batches + " batches and " + followers + " further timers");
      FireTimer due = new FireTimer(shard.shard(), batch.get(0).partition(), batch, nowMs, mayBeBehind);
      services.<TimerFired>request(due, FIRE_MS)
          .onSuccess(fired -> fired(batch, fired.failures()))
          .onFailure(cause -> timer.after(AGAIN_MS, () -> refused(batch)));
    }

    private void fired(List<DueTimer> batch, List<Integer> failures) {
      List<DueTimer> left = new ArrayList<>();
      for (int i = 0; i < batch.size(); i++) {
        int outcome = failures.get(i);
        if (outcome == TimerFired.NOT_RUN) {
          Probes.reached("a batch leaves a timer for the next one");
          left.add(batch.get(i));
        } else if (outcome == TimerFired.GONE) { // it had no turn, so that what a drop has left goes quickly
          followers = Math.min(roundFollowers, followers + 1);
        } else {
          stats.ended(shard.shard(), batch.get(i), outcome >= Timer.STUCK_FAILURES);
        }
      }
      queue.ended(batch, left);
      proceed();
    }

    private void refused(List<DueTimer> batch) {
      queue.refused(batch);
      proceed();
    }
  }
}
