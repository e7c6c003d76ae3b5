package io.borough.verticles.shard.timer;

import static io.borough.verticles.metrics.MetricValues.valueOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Timer;
import io.borough.impl.message.timer.TimerMessages.DueTimer;
import io.borough.impl.message.timer.TimerMessages.DueTimers;
import io.borough.impl.message.timer.TimerMessages.DueTimersRequest;
import io.borough.impl.message.timer.TimerMessages.FireTimer;
import io.borough.impl.message.timer.TimerMessages.OldestTimers;
import io.borough.impl.message.timer.TimerMessages.OldestTimersRequest;
import io.borough.impl.message.timer.TimerMessages.TimerFired;
import io.borough.impl.message.timer.TimerMessages.TimerRange;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.wire.WireMessage;
import io.borough.testing.ManualTicker;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.raft.FakeLedShard;
import io.borough.verticles.shard.time.ExpiryDriver;
import io.borough.verticles.shard.time.InitialExpiry;
import io.borough.verticles.simulation.loop.World;
import io.borough.verticles.statemachine.ShardStore;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Gives the drivers of expiries and timers random backlogs, which a cluster is too slow to have. Expiries end at
 * exactly their driver's pace, and timers as fast as their turns. No timer is early or lost, whatever is refused, and
 * the metrics of timers are exact.
 */
public final class DriversWalk {
  private static final long POLL_MS = 250;
  private static final long TURN_MS = 5; // of a batch, while nothing is disturbed
  private static final long STUCK_MS = Duration.ofMinutes(12).toMillis();

  private final Random random;
  private final World world = new World(0);
  private final FakeLedShard shard = new FakeLedShard();
  private final long firstMs = shard.nowMs;
  private final ManualTicker ticker = new ManualTicker();
  private final ExpiryDriver expiries = new ExpiryDriver(this::after, () -> FeatureLevel.NEWEST, POLL_MS);
  private final InitialExpiry initial = new InitialExpiry(shard, world::nanos);
  private final TimerDriver timers = new TimerDriver(this::after, this::request, POLL_MS, ticker);
  private final TreeSet<DueTimer> stored = new TreeSet<>();
  private final Map<String, TimerRange> added = new TreeMap<>(); // behind the front
  private final Map<String, Long> busyUntilMs = new HashMap<>(); // by partition
  private final Map<String, Long> stuckMs = new HashMap<>(); // by partition and id
  private long watchedMs;
  private long ended;
  private boolean faulty;

  private DriversWalk(Random random) {
    this.random = random;
  }

  /** Runs one walk. */
  public static void run(Random random) {
    DriversWalk walk = new DriversWalk(random);
    walk.poll();
    IntStream.range(0, 4).forEach(walk::expire);
    walk.runBacklog(1, TimerDriver.BATCH_TIMERS);
    walk.runBacklog(Integer.MAX_VALUE, TimerDriver.PLACES);
    walk.disturbTimers();
  }

  private void after(long ms, Runnable task) {
    world.after(ms * 1_000_000, () -> {
      shard.nowMs = firstMs + world.nowMs();
      task.run();
    });
  }

  private void pass(long ms) {
    after(ms, () -> { });
    world.runFor(Duration.ofMillis(ms));
  }

  private void poll() {
    expiries.poll(shard);
    timers.poll(shard);
    after(POLL_MS, this::poll);
  }

  private LogEntry.Expire awaitEntry(long atMs) {
    world.runUntil(() -> !shard.proposed.isEmpty(), Duration.ofMinutes(2));
    assertThat(shard.nowMs).as("the time of a removal of expired entries").isEqualTo(atMs);
    return (LogEntry.Expire) shard.proposed.remove(0);
  }

  private void expire(int term) {
    boolean isFar = random.nextInt(4) == 0;
    long dueMs = shard.nowMs + random.nextInt(300, 900) + (isFar ? ExpiryDriver.MAX_SILENCE_MS : 0);
    shard.nextExpiryMs = dueMs;
    shard.expiring = random.nextInt(4) == 0;
    if (isFar) {
      awaitEntry(shard.appliedMs() + ExpiryDriver.MAX_SILENCE_MS);
      shard.apply();
    }
    int limit = shard.expiring ? ExpiryDriver.LAST_LIMIT : ExpiryDriver.FIRST_LIMIT;
    long pauseMs = shard.expiring ? ExpiryDriver.SHORTEST_PAUSE_MS : ExpiryDriver.LONGEST_PAUSE_MS;
    long nextMs = dueMs;
    for (int left = random.nextInt(15); left >= 0; left--) {
      assertThat(awaitEntry(nextMs).limit()).as("the limit of a removal").isEqualTo(limit);
      assertThat(initial.isPending(term)).as("a new leader awaits the removal")
          .isEqualTo(shard.nowMs - dueMs < InitialExpiry.MAX_MS);
      pass(random.nextInt(400));
      shard.nextExpiryMs = left > 0 ? dueMs : ShardStore.NEVER;
      shard.apply();
      nextMs = shard.nowMs + pauseMs;
      pauseMs = limit < ExpiryDriver.LAST_LIMIT ? pauseMs : Math.max(ExpiryDriver.SHORTEST_PAUSE_MS, pauseMs / 2);
      limit = Math.min(ExpiryDriver.LAST_LIMIT, 2 * limit);
    }
    assertThat(initial.isPending(term)).as("a leader without expiries waits").isFalse();
  }

  private void set(String partition, int id, long atMs) {
    DueTimer timer = new DueTimer(partition, Buffer.buffer("t" + id), atMs);
    stored.add(timer);
    if (atMs <= watchedMs) {
      added.merge(partition, new TimerRange(timer, timer), TimerRange::span);
    }
    shard.nextTimerMs = stored.first().atMs();
  }

  private void runBacklog(int partitions, int atOnce) {
    int count = random.nextInt(4 * atOnce);
    int delayMs = random.nextInt(300, 900);
    IntStream.range(0, count).forEach(id -> set("p" + id % partitions, id, shard.nowMs + delayMs));
    pass(delayMs + 1);
    for (int left = count; left > -2 * atOnce; left -= atOnce) {
      assertThat(stored.size()).as("the timers that the ended batches leave").isEqualTo(Math.max(0, left));
      pass(TURN_MS);
    }
  }

  private void disturbTimers() {
    faulty = true;
    set("hangs", 0, shard.nowMs); // so that the driver never starts over, which would hide a lost timer
    for (int step = 0; step < 60; step++) {
      String partition = "p" + random.nextInt(4);
      for (int left = random.nextInt(30) == 0 ? 600 : random.nextInt(4); left > 0; left--) {
        set(partition, random.nextInt(3), shard.nowMs + random.nextInt(-2_000, 300));
      }
      pass(random.nextInt(200));
      ticker.advanceMs(random.nextInt(4) * 60_000L);
      timers.measure(List.of(shard), Long.MAX_VALUE);
      stuckMs.values().removeIf(ms -> ticker.nanos() / 1_000_000 - ms > STUCK_MS);
      assertThat(Stream.of("stuck", "ended.total", "late.seconds")
          .map(name -> valueOf(timers.stats(), "borough.timers." + name)).toList()).as("the metrics of timers")
          .isEqualTo(List.of((long) stuckMs.size(), ended, Math.max(0, shard.nowMs - shard.nextTimerMs) / 1_000));
    }
    faulty = false;
    pass(2 * TimerDriver.AGAIN_MS + 2 * TimerDriver.ROUND_MS + stored.size());
    timers.measure(List.of(shard), Long.MAX_VALUE);
    assertThat(stored).as("the timers that are left").hasSize(1);
    assertThat(valueOf(timers.stats(), "borough.timers.due")).as("the due timers").isBetween(1L, 2L);
  }

  @SuppressWarnings("unchecked") // as a messenger, whose callers know the reply's class
  private <R extends WireMessage> Future<R> request(WireMessage message, long timeoutMs) {
    return (Future<R>) (message instanceof FireTimer batch ? fire(batch)
        : message instanceof OldestTimersRequest asked ? oldest(asked) : read((DueTimersRequest) message));
  }

  private Future<OldestTimers> oldest(OldestTimersRequest request) {
    int partitions = faulty ? 1 + random.nextInt(request.partitions().size()) : request.partitions().size();
    OldestTimers oldest = new OldestTimers(request.partitions().stream().limit(partitions).flatMap(partition -> stored
        .stream().filter(each -> each.partition().equals(partition) && each.atMs() <= request.upToMs())
        .limit(request.limit())).toList(), partitions);
    return !faulty ? Future.succeededFuture(oldest) : random.nextInt(30) == 0 ? Future.failedFuture("lost")
        : Future.future(reply -> after(random.nextInt(20), () -> reply.complete(oldest)));
  }

  private Future<DueTimers> read(DueTimersRequest request) {
    List<TimerRange> ranges = request.watches() ? List.copyOf(added.values()) : List.of();
    if (request.watches()) {
      added.clear();
      watchedMs = request.upToMs();
    }
    int limit = faulty ? random.nextInt(1, 200) : request.limit();
    List<DueTimer> due = stored.tailSet(request.from()).stream().takeWhile(each -> each.atMs() <= request.upToMs())
        .limit(limit + 1).toList();
    DueTimers page = new DueTimers(due.subList(0, Math.min(limit, due.size())),
        due.size() > limit ? due.get(limit) : DueTimer.firstAt(request.upToMs() + 1), ranges, Long.MAX_VALUE);
    return !faulty ? Future.succeededFuture(page) : random.nextInt(30) == 0 ? Future.failedFuture("lost")
        : Future.future(reply -> after(random.nextInt(20), () -> reply.complete(page)));
  }

  private Future<TimerFired> fire(FireTimer batch) {
    assertThat(batch.timers()).as("a batch of timers").isSorted().allMatch(timer -> timer.atMs() <= shard.nowMs);
    assertThat(shard.nowMs).as("the time of a partition's next batch")
        .isGreaterThanOrEqualTo(busyUntilMs.getOrDefault(batch.partition(), 0L));
    if (faulty && random.nextInt(15) == 0) {
      busyUntilMs.put(batch.partition(), shard.nowMs + TimerDriver.AGAIN_MS);
      return Future.failedFuture("refused");
    }
    busyUntilMs.put(batch.partition(), Long.MAX_VALUE);
    Promise<TimerFired> reply = Promise.promise();
    if (!batch.partition().equals("hangs")) {
      after(faulty ? random.nextInt(100) : TURN_MS, () -> reply.complete(runTurns(batch)));
    }
    return reply.future();
  }

  private TimerFired runTurns(FireTimer batch) {
    int count = faulty ? 1 + random.nextInt(batch.timers().size()) : batch.timers().size();
    List<Integer> outcomes = new ArrayList<>();
    for (DueTimer timer : batch.timers()) {
      int outcome = outcomes.size() >= count ? TimerFired.NOT_RUN : !stored.remove(timer) ? TimerFired.GONE
          : faulty ? Timer.STUCK_FAILURES + random.nextInt(-1, 3) : 0;
      outcomes.add(outcome);
      if (outcome >= 0) {
        ended++;
        stuckMs.compute(timer.partition() + timer.id(),
            (id, former) -> outcome < Timer.STUCK_FAILURES ? null : ticker.nanos() / 1_000_000);
      }
    }
    shard.nextTimerMs = stored.isEmpty() ? ShardStore.NEVER : stored.first().atMs();
    busyUntilMs.remove(batch.partition());
    return new TimerFired(outcomes);
  }
}
