package io.borough.verticles.actor;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Entry;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.ScanOptions;
import io.borough.impl.memory.MemoryPlan;
import io.borough.options.BoroughOptions;
import io.borough.testing.FunctionHandler;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The ways in which a partition can be slow, which run on virtual time and on real time. */
abstract class SlowPartitionsContract extends SlowPartitionsFixture {
  /** Returns the heap from which the node derives its budgets. */
  abstract long heapBytes();

  @Test
  void writesThatWaitForATurnLeaveRoomForOthers() {
    assertThatWaitingWritesLeaveRoom(value -> await(partition("other").put(KEY, Buffer.buffer(value))));
  }

  @Test
  void slowTimersHoldUpNeitherOthersNorTheRequestsOfTheirPartition() {
    Partition slow = withTimers(turn -> {
      begun.incrementAndGet();
      return Vertx.currentContext().owner().timer(50);
    });
    setByATurn(slow, 300, LONG_AGO);
    waits().until(() -> begun.get() > 2);
    int before = begun.get();
    await(node().request(slow.name(), Payload.of(null)));
    assertThat(begun.get() - before).as("timers that began while a request waited").isLessThan(20);
    await(slow.put(KEY, KEY));
    assertThatAnotherIsServed();
    assertThat(begun.get()).isLessThan(200);
  }

  @Test
  void aHundredThousandTimersBehindOneThatHangsHoldUpNoOthers() {
    Partition stuck = withTimers(this::hang);
    onRequest.put(stuck.name(), turn -> {
      for (int i = 0; i < 50_000; i++) {
        turn.setTimer(turn.payload().<String>body() + i, LONG_AGO.plusMillis(i), null);
      }
      return Future.succeededFuture();
    });
    await(Future.all(node().request(stuck.name(), Payload.of("a"), PATIENT),
        node().request(stuck.name(), Payload.of("b"), PATIENT)));
    assertThatAnotherIsServed();
    assertThat(begun).hasValue(1);
  }

  @Test
  void timersThatWaitForALongTurnHoldUpNoOthers() {
    Partition busy = partition("actor");
    setByATurn(busy, 300, waits().now().plusMillis(200));
    Instant allDue = waits().now().plusMillis(500);
    onRequest.put(busy.name(), this::hang);
    for (int i = 0; i < MemoryPlan.LEAST_ACTOR_QUEUE; i++) {
      node().request(busy.name(), Payload.of(null), PATIENT);
    }
    waits().until(() -> waits().now().isAfter(allDue));
    assertThatAnotherIsServed();
  }

  @Test
  void timersWithoutAnActorThatWorksHoldUpNoOthers() {
    setDue(partition("nobody"), 2_000);
    setDue(partition("actor-broken"), 200);
    assertThatAnotherIsServed();
  }

  @Test
  void manyPartitionsWhoseTimersHangHoldUpNoOthers() {
    List<Partition> slow = IntStream.range(0, 200).mapToObj(i -> withTimers(this::hang)).toList();
    await(Future.all(slow.stream().map(each -> each.setTimer("t", LONG_AGO, null)).toList()));
    waits().until(() -> begun.get() == slow.size());
    assertThatAnotherIsServed();
  }

  @Test
  void manyPartitionsWithShortQueuesHoldUpNoOthers() {
    for (int i = 0; i < 70; i++) {
      inLongTurn(15, Payload.of(null));
    }
    assertThatAnotherIsServed();
  }

  /** The store finds timers by their times, and a drop leaves these times behind. */
  @Test
  void theTimersOfADroppedPartitionHoldUpNeitherOthersNorItsNewOnes() {
    Partition dropped = withTimers(this::hang);
    setByATurn(dropped, 2_000, LONG_AGO);
    waits().until(() -> begun.get() == 1);
    Future<Long> drop = dropped.drop();
    released.complete();
    await(drop);
    assertThatTimerRuns(dropped, waits().now());
    assertThatAnotherIsServed();
  }

  @Test
  void largeRequestsThatWaitForATurnLeaveMemoryForOthers() {
    Payload large = Payload.of(Buffer.buffer(new byte[1 << 20]));
    Partition busy = inLongTurn(1, large);
    long fitting = Math.min(900, heapBytes() / 8 >> 20);
    for (int i = 0; i < fitting + 10; i++) {
      node().request(busy.name(), large, PATIENT);
    }
    await(node().request(partition("actor").name(), Payload.of(null))); // behind them on the actors' context
    await(node().request(partition("actor").name(), large));
  }

  @Test
  void requestsThatAHandlerDoesNotAnswerLeaveRoomForOtherPartitions() {
    waits().await(FunctionHandler.deploy(node(), request -> request.partition().name().equals("unanswered")
        ? released.future().mapEmpty() : Future.succeededFuture()));
    long most = MemoryPlan.openRequests(BoroughOptions.DEFAULT_MAX_REQUESTS_IN_FLIGHT)
        + new MemoryPlan(heapBytes()).waitingRequests();
    List<Future<Payload>> open = IntStream.rangeClosed(0, (int) most)
        .mapToObj(i -> node().request("unanswered", Payload.of(null), PATIENT)).toList();
    waits().until(() -> open.stream().anyMatch(Future::failed));
    await(node().request("answered", Payload.of(null)));
    assertThat(open).filteredOn(each -> !each.isComplete()).hasSize(open.size() - 1);
  }

  /** A turn sees the revision 0 in what the turn before it has written while that is on its way to the log. */
  @Test
  void theTimersOfOnePartitionFollowEachOtherWithoutWaitingForTheLog() {
    List<String> ran = new CopyOnWriteArrayList<>();
    AtomicInteger pipelined = new AtomicInteger();
    Partition counter = withTimers(turn -> turn.list(new ScanOptions()).map(entries -> {
      Entry last = entries.isEmpty() ? null : entries.get(0);
      pipelined.addAndGet(last != null && last.revision() == 0 ? 1 : 0);
      turn.put(KEY, Buffer.buffer().appendInt(last == null ? 1 : last.value().getInt(0) + 1));
      ran.add(turn.timer().id());
      return null;
    }));
    setByATurn(counter, 300, LONG_AGO);
    waits().until(Duration.ofSeconds(60), () -> await(counter.timers(null, 1)).isEmpty());
    assertThat(await(counter.get(KEY)).getInt(0)).isEqualTo(300);
    assertThat(ran).isSorted().hasSize(300);
    assertThat(pipelined).hasValueGreaterThan(100);
  }

  @Test
  void aTimerThatTheTurnBeforeHasCancelledOrPutOffDoesNotRun() {
    List<String> ran = new CopyOnWriteArrayList<>();
    Partition partition = withTimers(turn -> {
      ran.add(turn.timer().id());
      if (turn.timer().id().equals(id(0))) {
        turn.cancelTimer(id(1)).setTimer(id(2), Duration.ofHours(1), null);
      }
      return turn.timer().id().equals(id(4)) && turn.timer().failures() == 0 ? Future.failedFuture("once")
          : Future.succeededFuture();
    });
    setByATurn(partition, 6, LONG_AGO);
    waits().until(() -> await(partition.timers(null, 10)).size() == 1);
    assertThat(ran).containsExactly(id(0), id(3), id(4), id(5), id(4));
  }
}
