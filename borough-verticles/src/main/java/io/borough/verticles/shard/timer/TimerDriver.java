package io.borough.verticles.shard.timer;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.Timer;
import io.borough.impl.async.Scheduler;
import io.borough.impl.async.Ticker;
import io.borough.impl.invariant.OwnerThread;
import io.borough.impl.memory.MemoryPlan;
import io.borough.impl.message.timer.TimerMessages.DueTimer;
import io.borough.impl.message.timer.TimerMessages.DueTimers;
import io.borough.impl.message.timer.TimerMessages.DueTimersRequest;
import io.borough.impl.message.timer.TimerMessages.FireTimer;
import io.borough.impl.message.timer.TimerMessages.OldestTimers;
import io.borough.impl.message.timer.TimerMessages.OldestTimersRequest;
import io.borough.impl.message.timer.TimerMessages.TimerFired;
import io.borough.impl.probe.Probes;
import io.borough.impl.transport.Messenger;
import io.borough.impl.wire.WireMessage;
import io.borough.verticles.shard.time.DueAlarm;
import io.borough.verticles.shard.time.LedShard;
import io.borough.verticles.statemachine.ShardStore;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Makes the timers of the shards that this node leads run their turns when they are due. Their time is that of the
 * voters' clocks: the log's clock with its lag, which can be hours for days after an outage.
 *
 * <p>A partition has one batch of timers open, its oldest, and {@link DueTimerQueue} has the partitions take turns. So
 * a partition whose timers do not end takes one place, however many it has.
 *
 * <p>The open batches are bounded, and not their rate: see {@link BatchPlaces}. The shards of a node share
 * {@link #PLACES} for their oldest timers, and as many for the new timers that a {@link PresentCursor} finds beside a
 * backlog. While few partitions have due timers, their batches are long, which is cheaper because they are pipelined.
 *
 * <p>A shard looks for new timers once in {@link #ROUND_MS}. A batch that was refused, for example because its node has
 * no actors yet, comes again after {@link #AGAIN_MS}; at most {@link #ROUND_REFUSALS} such batches are refused again in
 * a round. What a turn has done is stored with its timer, not here: this class may forget everything at any time.
 *
 * <p>Thread: the event loop. Bounds for each shard: those of its queue and its cursor, and one read.
 */
public final class TimerDriver {
  static final int PLACES = 128; // enough to fill the entries of the logs; a caller waits behind so many turns
  static final int SHARED_TIMERS = 512; // of the batches that a shard has open for its oldest timers
  static final int BATCH_TIMERS = 256; // the turns of one pipeline
  static final int ROUND_REFUSALS = 32;
  static final long ROUND_MS = 128;
  static final long AGAIN_MS = 1_000;
  private static final int LEAST_PLACES = 8; // of a shard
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
  private final long maxBytes; // of the queues of these shards
  private final TimerStats stats;
  private final OwnerThread owner = new OwnerThread();

  /**
   * Creates a driver.
   *
   * @param pollMs the time between two calls of {@link #poll}
   */
  public TimerDriver(Scheduler timer, Services services, long pollMs, Ticker ticker) {
    this(timer, services, pollMs, ticker, MemoryPlan.of(ticker));
  }

  TimerDriver(Scheduler timer, Services services, long pollMs, Ticker ticker, MemoryPlan memory) {
    this.maxBytes = memory.dueTimerBytes();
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
    private final PresentCursor present;
    private final BatchPlaces ofOldest = new BatchPlaces();
    private final BatchPlaces ofPromoted = new BatchPlaces();
    private final int batchTimers = Probes.limit("the timers of a batch", BATCH_TIMERS, 2);
    private int places; // of each kind, in this round
    private boolean awaitsPlace;
    private boolean frontIsDue; // new timers have not been looked for in this round
    private boolean frontWasLast;
    private int presentReads; // in a row
    private boolean reading;
    private boolean readFailed; // in this round
    private boolean over;

    ShardTimers(LedShard shard) {
      this.shard = shard;
      this.queue = new DueTimerQueue(shard.shard());
      this.present = new PresentCursor(shard.shard(), queue);
    }

    void beginRound() {
      long sharing = shards.values().stream().filter(each -> !present.isActive() || each.present.isActive()).count();
      places = Probes.limit("the open batches of timers", Math.max(LEAST_PLACES, PLACES / (int) sharing), 1);
      queue.limitBytes(maxBytes / shards.size());
      queue.allowRetries(ROUND_REFUSALS);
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
        present.beginRound();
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
      while (nowMs >= queue.readUpToMs()) {
        if (queue.readyPromoted() > 0 && ofPromoted.taken(nowMs) < places) {
          fire(queue.takePromoted(DueTimerQueue.PROMOTED_TIMERS), ofPromoted, nowMs, mayBeBehind);
        } else if (queue.hasReady() && ofOldest.taken(nowMs) < places) {
          fire(queue.take(batchLimit(queue.readyForMany() + ofOldest.taken(nowMs))), ofOldest, nowMs, mayBeBehind);
        } else {
          awaitPlace();
          break;
        }
      }
      if (!reading && !readFailed) {
        readNext(nowMs);
      }
    }

    /** Goes on when the open batches have freed their places, in case none of them ends before. */
    private void awaitPlace() {
      if (!awaitsPlace && (queue.readyPromoted() > 0 || queue.hasReady())) {
        awaitsPlace = true;
        timer.after(BatchPlaces.HELD_MS, () -> {
          awaitsPlace = false;
          proceed();
        });
      }
    }

    /** Returns the most timers of a batch, when so many partitions have or await a place. */
    private int batchLimit(int partitions) {
      return Math.min(batchTimers, SHARED_TIMERS / Math.max(1, Math.min(places, partitions)));
    }

    /** New timers go first, with the two reads that they need. Then the queue gets a read. */
    private void readNext(long nowMs) {
      if (!(presentReads < 2 && readPresent(nowMs) || readQueue(nowMs))) {
        readPresent(nowMs);
      }
    }

    private boolean readPresent(long nowMs) {
      DueTimersRequest page = present.readPage(nowMs);
      OldestTimersRequest oldest = page == null ? present.readOldest() : null;
      if (page == null && oldest == null) {
        return false;
      }
      presentReads++;
      if (page != null) {
        this.<DueTimers>read(page, reply -> present.add(page, reply));
      } else {
        this.<OldestTimers>read(oldest, reply -> present.add(oldest, reply));
      }
      return true;
    }

    private boolean readQueue(long nowMs) {
      DueTimersRequest request = nextRead(nowMs);
      presentReads = 0;
      if (request != null) {
        this.<DueTimers>read(request, page -> {
          queue.add(request, page);
          present.addReported(request, page);
        });
      }
      return request != null;
    }

    /** Returns the next request to the store, or null. The front and the backlogs alternate. */
    private DueTimersRequest nextRead(long nowMs) {
      DueTimersRequest backlog = frontWasLast ? queue.readBacklog() : null;
      DueTimersRequest front = backlog == null && (frontIsDue || queue.mayCatchUp()) ? queue.readFront(nowMs) : null;
      frontWasLast = front != null;
      frontIsDue &= !frontWasLast;
      return front != null ? front : backlog != null ? backlog : queue.readBacklog();
    }

    private <R extends WireMessage> void read(WireMessage request, Consumer<R> take) {
      assert !reading || broken("shard " + shard.shard() + " reads its due timers twice at once");
      reading = true;
      services.<R>request(request, READ_MS).onComplete(reply -> {
        reading = false;
        readFailed = reply.failed();
        if (reply.succeeded()) {
          take.accept(reply.result());
          proceed();
        } else if (request instanceof DueTimersRequest page) {
          queue.failed(page);
        }
      });
    }

    private void fire(List<DueTimer> batch, BatchPlaces among, long nowMs, boolean mayBeBehind) {
      assert batch.get(batch.size() - 1).atMs() <= nowMs
          || broken("a timer for " + batch.get(batch.size() - 1).atMs() + " fires at " + nowMs);
      BatchPlaces.Place place = among.take(nowMs);
      FireTimer due = new FireTimer(shard.shard(), batch.get(0).partition(), batch, nowMs, mayBeBehind,
          among == ofOldest && present.isActive());
      services.<TimerFired>request(due, FIRE_MS)
          .onSuccess(fired -> {
            place.free();
            fired(batch, fired.failures());
          })
          .onFailure(cause -> timer.after(AGAIN_MS, () -> refused(batch)));
    }

    private void fired(List<DueTimer> batch, List<Integer> failures) {
      List<DueTimer> left = new ArrayList<>();
      for (int i = 0; i < batch.size(); i++) {
        int outcome = failures.get(i);
        if (outcome == TimerFired.NOT_RUN) {
          Probes.reached("a batch leaves a timer for the next one");
          left.add(batch.get(i));
        } else if (outcome != TimerFired.GONE) {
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

  /**
   * The places of open batches of timers. A batch has its place until it ends, so quick timers run as fast as the
   * machine ends them, with a short queue before the callers' requests.
   *
   * <p>A batch that is slow or refused frees its place after {@link #HELD_MS}. So actors that wait or hang keep no
   * places from others, and their runner bounds their batches.
   *
   * <p>Thread: the event loop.
   */
  private static final class BatchPlaces {
    static final long HELD_MS = 50;

    private final Set<Place> held = new LinkedHashSet<>(); // the oldest first

    /** The place of one batch. */
    final class Place {
      private final long takenMs;

      private Place(long takenMs) {
        this.takenMs = takenMs;
      }

      void free() {
        held.remove(this);
      }
    }

    /** Returns how many places are taken. */
    int taken(long nowMs) {
      for (Iterator<Place> oldest = held.iterator(); oldest.hasNext() && oldest.next().takenMs <= nowMs - HELD_MS;) {
        oldest.remove();
      }
      return held.size();
    }

    Place take(long nowMs) {
      Place place = new Place(nowMs);
      held.add(place);
      return place;
    }
  }
}
