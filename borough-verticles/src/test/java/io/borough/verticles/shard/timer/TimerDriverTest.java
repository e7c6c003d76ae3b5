package io.borough.verticles.shard.timer;

import static io.borough.verticles.metrics.MetricValues.valueOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.memory.MemoryPlan;
import io.borough.impl.message.timer.TimerMessages.DueTimer;
import io.borough.impl.message.timer.TimerMessages.DueTimers;
import io.borough.impl.message.timer.TimerMessages.DueTimersRequest;
import io.borough.impl.message.timer.TimerMessages.FireTimer;
import io.borough.impl.message.timer.TimerMessages.OldestTimers;
import io.borough.impl.message.timer.TimerMessages.OldestTimersRequest;
import io.borough.impl.message.timer.TimerMessages.TimerFired;
import io.borough.impl.message.timer.TimerMessages.TimerRange;
import io.borough.impl.wire.WireMessage;
import io.borough.testing.Trials;
import io.borough.testing.UnitTest;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.raft.FakeLedShard;
import io.borough.verticles.statemachine.ShardStore;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** When a leader has timers run their turns, and how many at once. */
@UnitTest
@Order(1) // a slow class that began last would leave a core idle
class TimerDriverTest {
  private static final long LOOK_MS = 250;

  private final FakeLedShard shard = new FakeLedShard();
  private final TreeSet<DueTimer> stored = new TreeSet<>();
  private final Map<String, TreeSet<DueTimer>> everSet = new HashMap<>(); // by partition
  private final Map<String, TimerRange> added = new HashMap<>();
  private final List<DueTimer> ran = new ArrayList<>();
  private long watchedMs = -1;
  private int timersRead;
  private BooleanSupplier losesReply = () -> false;
  private final Map<FireTimer, Promise<TimerFired>> fired = new LinkedHashMap<>();
  private final TreeMap<Long, List<Runnable>> tasks = new TreeMap<>();
  private TimerDriver driver = driverWithHeap(256 << 20);

  private TimerDriver driverWithHeap(long bytes) {
    return new TimerDriver((ms, task) -> tasks.computeIfAbsent(shard.nowMs + ms, at -> new ArrayList<>()).add(task),
        this::ask, LOOK_MS, Ticker.SYSTEM, new MemoryPlan(bytes));
  }

  @SuppressWarnings("unchecked") // as a messenger, whose callers know the reply's class
  private <R extends WireMessage> Future<R> ask(WireMessage message, long timeoutMs) {
    if (message instanceof DueTimersRequest due) {
      DueTimers page = read(due);
      return losesReply.getAsBoolean() ? Future.failedFuture("lost") : (Future<R>) Future.succeededFuture(page);
    }
    if (message instanceof OldestTimersRequest request) {
      return losesReply.getAsBoolean() ? Future.failedFuture("lost")
          : (Future<R>) Future.succeededFuture(oldest(request));
    }
    Promise<TimerFired> outcome = Promise.promise();
    fired.put((FireTimer) message, outcome);
    return (Future<R>) outcome.future();
  }

  private DueTimers read(DueTimersRequest request) {
    List<TimerRange> ranges = request.watches() ? List.copyOf(added.values()) : List.of();
    if (request.watches()) {
      added.clear();
      watchedMs = request.upToMs();
    }
    List<DueTimer> due = stored.tailSet(request.from()).stream().takeWhile(timer -> timer.atMs() <= request.upToMs())
        .limit(request.limit() + 1).collect(Collectors.toCollection(ArrayList::new));
    timersRead += due.size();
    DueTimer next = due.size() > request.limit() ? due.remove(request.limit()) : DueTimer.firstAt(request.upToMs() + 1);
    return new DueTimers(due, next, ranges, Long.MAX_VALUE);
  }

  private OldestTimers oldest(OldestTimersRequest request) {
    return new OldestTimers(request.partitions().stream().flatMap(partition -> storedOf(partition)
        .filter(timer -> timer.atMs() <= request.upToMs()).limit(request.limit())).toList(),
        request.partitions().size());
  }

  private Stream<DueTimer> storedOf(String partition) {
    return everSet.get(partition).stream().filter(stored::contains);
  }

  private void set(String partition, String id, long atMs) {
    DueTimer timer = new DueTimer(partition, Buffer.buffer(id), atMs);
    stored.add(timer);
    everSet.computeIfAbsent(partition, name -> new TreeSet<>()).add(timer);
    if (atMs <= watchedMs) {
      added.merge(partition, new TimerRange(timer, timer), TimerRange::span);
    }
    shard.nextTimerMs = stored.first().atMs();
  }

  /** Sets one timer in each of so many partitions. */
  private void set(int count, long atMs) {
    setEach("p", count, atMs);
  }

  private void setEach(String prefix, int count, long atMs) {
    for (int i = 0; i < count; i++) {
      set(prefix + i, "t", atMs);
    }
  }

  private void setBacklog(String partition, int count) {
    for (int i = 0; i < count; i++) {
      set(partition, "t" + i, 1 + i);
    }
  }

  private List<FireTimer> open() {
    return fired.keySet().stream().filter(batch -> !fired.get(batch).future().isComplete()).toList();
  }

  private void succeed(FireTimer batch) {
    succeed(batch, batch.timers().size());
  }

  /** Ends the first turns of a batch as the store would: the timers are gone. */
  private void succeed(FireTimer batch, int count) {
    List<Integer> outcomes = new ArrayList<>();
    for (DueTimer timer : batch.timers()) {
      outcomes.add(outcomes.size() >= count ? TimerFired.NOT_RUN
          : stored.remove(timer) && ran.add(timer) ? 0 : TimerFired.GONE);
    }
    shard.nextTimerMs = stored.isEmpty() ? ShardStore.NEVER : stored.first().atMs();
    fired.remove(batch).complete(new TimerFired(outcomes));
  }

  /** Lets a round pass in which every turn succeeds at once. */
  private void succeedForARound() {
    while (!open().isEmpty()) {
      open().forEach(this::succeed);
    }
    pass(TimerDriver.ROUND_MS);
  }

  @Test
  void whatIsLateOrStuckIsMeasured() {
    set(2, shard.nowMs);
    driver.poll(shard);
    pass(3_000);
    driver.measure(List.of(shard), Long.MAX_VALUE);
    assertThat(timerMetrics("due", "late.seconds", "stuck")).containsExactly(2L, 3L, 0L);
    FireTimer first = fired.keySet().iterator().next();
    fired.get(first).complete(new TimerFired(List.of(10)));
    driver.measure(List.of(shard), Long.MAX_VALUE);
    assertThat(timerMetrics("due", "stuck")).containsExactly(1L, 1L);
    set(first.partition(), "t", shard.nowMs);
    stored.remove(first.timers().get(0));
    pass(TimerDriver.ROUND_MS);
    open().forEach(this::succeed);
    driver.measure(List.of(shard), Long.MAX_VALUE);
    assertThat(timerMetrics("stuck")).containsExactly(0L);
  }

  private List<Long> timerMetrics(String... names) {
    return Stream.of(names).map(name -> valueOf(driver.stats(), "borough.timers." + name)).toList();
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
  void manyTimersRunInTheirOrderAsFastAsTheyEndWithFewOpenAtOnce() {
    for (int i = 0; i < 10_000; i++) { // more partitions than the driver keeps
      set("p" + i, "t", 1 + i);
    }
    List<DueTimer> oldestFirst = List.copyOf(stored);
    driver.poll(shard);
    while (!open().isEmpty()) {
      assertThat(open()).hasSizeLessThanOrEqualTo(TimerDriver.PLACES);
      open().forEach(this::succeed);
    }
    assertThat(ran).as("the timers that have run while no time has passed").isEqualTo(oldestFirst);
  }

  @Test
  void theBacklogOfOnePartitionRunsInLongBatchesInItsOrderAsFastAsTheyEnd() {
    setBacklog("p", 5_000);
    driver.poll(shard);
    assertThat(open()).singleElement().matches(batch -> batch.timers().size() == TimerDriver.BATCH_TIMERS);
    while (!open().isEmpty()) {
      open().forEach(this::succeed);
    }
    assertThat(ran).hasSize(5_000).isSorted();
  }

  /** Lets time pass on a machine that ends one batch in a millisecond, in the order in which they began. */
  private void work(long ms, Predicate<FireTimer> ends) {
    for (long i = 0; i < ms; i++) {
      fired.keySet().stream().filter(ends).findFirst().ifPresent(this::succeedInOrder);
      pass(1);
    }
  }

  private void succeedInOrder(FireTimer batch) {
    assertThat(batch.timers().stream().filter(stored::contains))
        .allMatch(timer -> storedOf(batch.partition()).takeWhile(each -> each.isBefore(timer))
            .allMatch(batch.timers()::contains), "no older timer of its partition is left out");
    succeed(batch);
  }

  /** Lets a second pass, in which the batches of a backlog end slowly and all others at once. */
  private void workForASecond() {
    for (int i = 0; i < 100; i++) {
      open().stream().filter(batch -> !batch.ofBacklog()).forEach(this::succeedInOrder);
      work(10, batch -> true);
    }
  }

  @Test
  void aNewTimerRunsWithinASecondBesideBacklogsOfSeveralInstants() {
    for (String backlog : List.of("a", "b")) {
      setEach(backlog, 12_000, shard.nowMs);
      set("just behind " + backlog, "t", shard.nowMs + 1);
      driver.poll(shard);
      workForASecond();
      assertThat(storedOf("just behind " + backlog)).isEmpty();
    }
    set("later", "t", shard.nowMs + 100);
    set("set in the past", "t", shard.nowMs - 300);
    workForASecond();
    assertThat(Stream.concat(storedOf("later"), storedOf("set in the past"))).isEmpty();
    assertThat(stored).as("the backlogs").hasSizeGreaterThan(DueTimerQueue.MAX_PARTITIONS);
  }

  @Test
  void aNewTimerTakesTheOlderOnesOfItsPartitionAlong() {
    setEach("p", 8_000, shard.nowMs - 60_000);
    set("other", "old", shard.nowMs - 59_000);
    set("other", "new", shard.nowMs + 300);
    driver.poll(shard);
    workForASecond();
    assertThat(ran).filteredOn(timer -> timer.partition().equals("other")).extracting(timer -> timer.id().toString())
        .containsExactly("old", "new");
  }

  @Test
  void theTimersOfPartitionsWithLongNamesAreReadOnlyAsFarAsTheHeapAllows() {
    driver = driverWithHeap(16 << 20);
    for (int i = 0; i < 1_000; i++) {
      set("p".repeat(500) + i, "t", 1 + i);
    }
    driver.poll(shard);
    driver.measure(List.of(shard), Long.MAX_VALUE);
    assertThat(timerMetrics("due").get(0)).isBetween(200L, 300L);
    while (!open().isEmpty()) {
      open().forEach(this::succeed);
    }
    assertThat(ran).hasSize(1_000);
  }

  @Test
  void batchesThatHangFreeTheirPlaces() {
    setEach("hangs", 3 * TimerDriver.PLACES, shard.nowMs - 60_000);
    setEach("p", 500, shard.nowMs - 59_000);
    driver.poll(shard);
    work(1_000, batch -> !batch.partition().startsWith("hangs"));
    assertThat(ran).hasSize(500);
  }

  @Test
  void aNewTimerPassesMorePartitionsWithoutActorsThanTheDriverKeeps() {
    set(2 * DueTimerQueue.MAX_PARTITIONS, shard.nowMs);
    driver.poll(shard);
    for (int round = 0; round < 40; round++) { // new ones of them too, more than may pass
      setEach("round " + round + "/", 100, shard.nowMs);
      refuseForARound();
    }
    set("other", "t", shard.nowMs);
    for (int round = 0; round < 1_000 / TimerDriver.ROUND_MS; round++) {
      refuseForARound();
    }
    assertThat(ran).extracting(DueTimer::partition).containsExactly("other");
  }

  /** The cursor for new timers skips, promotes and forgets, and none of that may lose a timer or change an order. */
  @Test
  void everyTimerRunsInItsPartitionsOrderWhileBurstsComeAndRepliesAreLost() {
    Trials.run(1, values -> {
      Random random = values.random();
      losesReply = () -> random.nextInt(50) == 0;
      set("hangs", "t", 1);
      for (int step = 0; step < 20; step++) {
        long atMs = shard.nowMs + 1 + random.nextInt(100);
        for (int i = step % 8 == 0 ? 5_000 : 50; i > 0; i--) {
          set("p" + random.nextInt(8_000), "t" + step, atMs + random.nextInt(1 + step));
        }
        driver.poll(shard);
        open().stream().filter(batch -> random.nextInt(20) == 0 && !batch.partition().equals("hangs"))
            .forEach(batch -> fired.remove(batch).fail(ErrorCode.OVERLOADED.failure("full")));
        work(150, batch -> !batch.partition().equals("hangs"));
      }
      losesReply = () -> false;
      for (int round = 0; round < 2_000 && stored.size() > 1; round++) {
        open().stream().filter(batch -> !batch.partition().equals("hangs")).forEach(this::succeedInOrder);
        pass(TimerDriver.ROUND_MS);
      }
      assertThat(stored).hasSize(1);
    });
  }

  @Test
  void aBacklogThatDoesNotMoveIsReadOnceAndOthersRunInTheNextRound() {
    setBacklog("stuck", 100_000);
    driver.poll(shard);
    for (long atMs : List.of(shard.nowMs + 1, 1L, 50_000L)) {
      set("other", "t", atMs);
      pass(TimerDriver.ROUND_MS);
      assertThat(open()).extracting(FireTimer::partition).containsExactly("stuck", "other");
      succeed(open().get(1));
    }
    assertThat(timersRead).isLessThan(110_000);
  }

  @Test
  void aNewcomerPassesThePartitionsThatHaveBacklogs() {
    for (int i = 0; i < 1_000; i++) {
      setBacklog("p" + i, 20);
    }
    driver.poll(shard);
    work(1_500, batch -> true);
    set("other", "t", shard.nowMs);
    for (int round = 0; round < 3; round++) {
      pass(TimerDriver.ROUND_MS);
      open().forEach(this::succeed);
    }
    assertThat(stored).isNotEmpty();
    assertThat(ran).extracting(DueTimer::partition).contains("other");
  }

  /** A timer that hangs keeps the driver from starting over, which would hide one that it has passed over. */
  @Test
  void everyTimerRunsWheneverItIsSetThoughRepliesAreLostAndBatchesEndEarly() {
    Trials.run(10, values -> {
      Random random = values.random();
      losesReply = () -> random.nextInt(30) == 0;
      set("hangs", "t", 1);
      driver.poll(shard);
      for (int round = 0; round < 40; round++) {
        String partition = "p" + random.nextInt(8);
        for (int i = random.nextInt(4) == 0 ? random.nextInt(1_500) : 1; i > 0; i--) {
          set(partition, "t" + random.nextInt(2_000), shard.nowMs + 300 - random.nextInt(2_000));
        }
        for (FireTimer batch : open()) {
          assertThat(batch.timers()).isSorted().allMatch(timer -> timer.atMs() <= shard.nowMs);
          if (!batch.partition().equals("hangs") && random.nextBoolean()) {
            succeed(batch, 1 + random.nextInt(batch.timers().size()));
          } else if (!batch.partition().equals("hangs") && random.nextInt(8) == 0) {
            fired.remove(batch).fail(ErrorCode.OVERLOADED.failure("full"));
          }
        }
        assertThat(open()).extracting(FireTimer::partition).doesNotHaveDuplicates();
        pass(TimerDriver.ROUND_MS);
      }
      losesReply = () -> false;
      for (int round = 0; round < 2_000 && stored.size() > 1; round++) {
        open().stream().filter(batch -> !batch.partition().equals("hangs")).forEach(this::succeed);
        pass(TimerDriver.ROUND_MS);
      }
      assertThat(stored).hasSize(1);
    });
  }

  @Test
  void aTimerThatWasReadDoesNotRunEarlyWhenTheClockIsSetBack() {
    shard.lagMs = 60_000L;
    shard.appliedLagMs = 60_000;
    set(2 * TimerDriver.PLACES, shard.nowMs + 60_000);
    driver.poll(shard);
    shard.lagMs = 0L;
    set("other", "t", shard.nowMs);
    open().forEach(this::succeed);
    pass(2 * TimerDriver.ROUND_MS);
    assertThat(open()).extracting(FireTimer::partition).containsExactly("other");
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
    set("other", "t", shard.nowMs + 1);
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

  /** Lets a round pass in which only the partition "other" has actors. */
  private void refuseForARound() {
    while (!open().isEmpty()) {
      for (FireTimer batch : open()) {
        if (batch.partition().equals("other")) {
          succeed(batch);
        } else {
          fired.remove(batch).fail(ErrorCode.NO_HANDLER.failure("not deployed"));
        }
      }
    }
    pass(TimerDriver.ROUND_MS);
  }

  @Test
  void aBacklogPassesThePartitionsThatAreRefusedAgainAndAgain() {
    set(2_000, shard.nowMs);
    driver.poll(shard);
    for (int round = 0; round < 100; round++) {
      refuseForARound();
    }
    setBacklog("other", 100);
    for (int round = 0; round < 3; round++) {
      refuseForARound();
    }
    assertThat(ran).hasSize(100).isSorted();
  }

  /** Cancelling is how an operator gets rid of the timers of partitions that have no actors. */
  @Test
  void timersThatAreCancelledWhileTheyAreRefusedLeaveRoomForOthers() {
    set(DueTimerQueue.MAX_PARTITIONS, shard.nowMs);
    driver.poll(shard);
    for (int round = 0; round < 100; round++) {
      refuseForARound();
    }
    stored.clear();
    set("other", "t", shard.nowMs);
    for (int round = 0; round < 1_500; round++) {
      refuseForARound();
    }
    assertThat(ran).extracting(DueTimer::partition).containsExactly("other");
    assertThat(tasks).isEmpty();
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
