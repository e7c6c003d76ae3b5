package io.borough.verticles.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.ErrorCode;
import io.borough.impl.command.LogEntry;
import io.borough.impl.message.HandlerMessages.FireTimer;
import io.borough.impl.message.HandlerMessages.TimerFired;
import io.borough.impl.message.StorageMessages.DueTimer;
import io.borough.impl.message.StorageMessages.DueTimers;
import io.borough.impl.message.StorageMessages.DueTimersRequest;
import io.borough.impl.wire.WireMessage;
import io.borough.testing.UnitTest;
import io.borough.verticles.statemachine.ShardStore;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** When a leader has timers run their turns, and how many at once. */
@UnitTest
class TimerDriverTest {
  private static final long LOOK_MS = 250;

  private final FakeLedShard shard = new FakeLedShard();
  private final List<DueTimer> stored = new ArrayList<>(); // by time
  private final Map<FireTimer, Promise<TimerFired>> fired = new LinkedHashMap<>();
  private final TreeMap<Long, List<Runnable>> tasks = new TreeMap<>();
  private final TimerDriver driver = new TimerDriver(
      (ms, task) -> tasks.computeIfAbsent(shard.nowMs + ms, at -> new ArrayList<>()).add(task), this::ask, LOOK_MS);

  @SuppressWarnings("unchecked") // as a messenger, whose callers know the reply's class
  private <R extends WireMessage> Future<R> ask(WireMessage message, long timeoutMs) {
    if (message instanceof DueTimersRequest due) {
      return (Future<R>) Future.succeededFuture(new DueTimers(stored.stream()
          .filter(timer -> timer.atMs() <= due.nowMs()).limit(due.limit()).toList()));
    }
    Promise<TimerFired> outcome = Promise.promise();
    fired.put((FireTimer) message, outcome);
    return (Future<R>) outcome.future();
  }

  private void set(int count, long atMs) {
    for (int i = 0; i < count; i++) {
      stored.add(new DueTimer("p" + i, Buffer.buffer("t"), atMs));
    }
    shard.nextTimerMs = stored.get(0).atMs();
  }

  /** Ends a turn as the store would: the timer is gone. */
  private void succeed(FireTimer timer) {
    stored.remove(new DueTimer(timer.partition(), timer.id(), timer.atMs()));
    shard.nextTimerMs = stored.isEmpty() ? ShardStore.NEVER : stored.get(0).atMs();
    fired.get(timer).complete(new TimerFired(0));
  }

  @Test
  void whatIsLateOrStuckIsMeasured() {
    set(2, shard.nowMs);
    driver.poll(shard);
    pass(3_000);
    driver.measure(List.of(shard));
    assertThat(driver.stats()).extracting(TimerStats::due, TimerStats::lateSeconds, TimerStats::stuck)
        .containsExactly(2L, 3L, 0L);
    FireTimer first = fired.keySet().iterator().next();
    fired.get(first).complete(new TimerFired(10));
    driver.measure(List.of(shard));
    assertThat(driver.stats()).extracting(TimerStats::due, TimerStats::stuck).containsExactly(1L, 1L);
    pass(TimerDriver.ROUND_MS);
    List.copyOf(fired.keySet()).stream().filter(timer -> !timer.equals(first)).forEach(this::succeed);
    driver.measure(List.of(shard));
    assertThat(driver.stats().stuck()).isZero();
  }

  private void pass(long ms) {
    long until = shard.nowMs + ms;
    while (!tasks.isEmpty() && tasks.firstKey() <= until) {
      shard.nowMs = tasks.firstKey();
      tasks.pollFirstEntry().getValue().forEach(Runnable::run);
    }
    shard.nowMs = until;
  }

  @Test
  void aTimerRunsAtItsTimeAndNotBefore() {
    set(1, shard.nowMs + 251);
    driver.poll(shard);
    assertThat(tasks).as("the next look is early enough").isEmpty();
    pass(200);
    driver.poll(shard);
    driver.poll(shard);
    pass(50);
    assertThat(fired).isEmpty();
    pass(1);
    assertThat(fired.keySet()).extracting(FireTimer::nowMs).containsExactly(shard.nowMs);
    pass(1_000);
    assertThat(fired).as("it runs once while its turn is open").hasSize(1);
    succeed(fired.keySet().iterator().next());
    pass(1_000);
    assertThat(tasks).isEmpty();
  }

  /** A leader that was down goes on from the log's last entry: its clock may be an hour behind for days. */
  @Test
  void aTimerRunsByTheVotersTimeThoughTheLogsClockIsBehind() {
    long hourMs = 3_600_000;
    shard.lagMs = hourMs;
    shard.appliedLagMs = hourMs + 50;
    set(1, shard.nowMs + hourMs + 50);
    driver.poll(shard);
    pass(49);
    assertThat(fired).as("before the voters' time, though the log says a larger lag").isEmpty();
    pass(1);
    assertThat(fired.keySet()).extracting(FireTimer::nowMs).containsExactly(shard.nowMs + hourMs);
  }

  @Test
  void aTimerRunsByTheLogsClockWhileNobodyKnowsTheTimeOfDay() {
    shard.lagMs = null;
    shard.appliedLagMs = LogEntry.UNKNOWN_LAG_MS;
    set(1, shard.nowMs + 50);
    driver.poll(shard);
    assertThat(fired).isEmpty();
    pass(50);
    assertThat(fired).hasSize(1);
  }

  /** After a night without a cluster, requests must go on beside the timers that are due. */
  @Test
  void manyTimersRunInTheirOrderAndAtAPace() {
    set(1_000, shard.nowMs - 5);
    driver.poll(shard);
    pass(10);
    assertThat(fired).hasSize(TimerDriver.MAX_ROUND);
    pass(10_000);
    assertThat(fired).as("turns that do not end").hasSize(TimerDriver.MAX_RUNNING);
    for (int i = 0; i < 1_000; i++) {
      List.copyOf(fired.keySet()).stream().filter(timer -> !fired.get(timer).future().isComplete())
          .forEach(this::succeed);
      pass(TimerDriver.ROUND_MS);
    }
    assertThat(fired.keySet()).extracting(FireTimer::partition)
        .containsExactlyElementsOf(IntStream.range(0, 1_000).mapToObj(i -> "p" + i).toList());
  }

  /** A node without actors, or with a full disk, would otherwise be asked without a pause. */
  @Test
  void aTimerThatCouldNotRunComesAgainAfterAPause() {
    set(1, shard.nowMs);
    driver.poll(shard);
    fired.values().iterator().next().fail(ErrorCode.NO_HANDLER.failure("not yet"));
    fired.clear();
    pass(TimerDriver.AGAIN_MS - 1);
    assertThat(fired).isEmpty();
    pass(TimerDriver.ROUND_MS);
    assertThat(fired).hasSize(1);
    shard.leads = false;
    fired.values().iterator().next().fail(ErrorCode.NOT_LEADER.failure("lost"));
    pass(10_000);
    assertThat(fired).hasSize(1);
    assertThat(tasks).isEmpty();
  }

  /** Those of one kind of actors whose queue is full, for example, must not keep all others of the shard waiting. */
  @Test
  void timersThatAreRefusedHoldUpNoOthers() {
    set(300, shard.nowMs);
    stored.add(new DueTimer("other", Buffer.buffer("t"), shard.nowMs + 1));
    driver.poll(shard);
    int refusals = 0;
    for (int i = 0; i < 100; i++) {
      for (FireTimer timer : List.copyOf(fired.keySet())) {
        if (timer.partition().equals("other")) {
          assertThat(refusals).as("each is refused about once before").isLessThan(400);
          return;
        }
        refusals++;
        fired.remove(timer).fail(ErrorCode.OVERLOADED.failure("full"));
      }
      pass(TimerDriver.ROUND_MS);
    }
    assertThat(fired.keySet()).extracting(FireTimer::partition).contains("other");
  }

  /** What a turn does outside would otherwise happen again each second, until the disk has room. */
  @Test
  void noTimerRunsWhileItsOutcomeCouldNotBeWritten() {
    set(1, shard.nowMs);
    shard.writable = false;
    driver.poll(shard);
    pass(10_000);
    assertThat(fired).isEmpty();
    shard.writable = true;
    driver.poll(shard);
    assertThat(fired).hasSize(1);
  }
}
