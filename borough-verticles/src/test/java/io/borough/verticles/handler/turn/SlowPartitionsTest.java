package io.borough.verticles.handler.turn;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Entry;
import io.borough.Partition;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.ScanOptions;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.HttpApi;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/**
 * Whatever one partition does, the timers, requests and writes of another one in the same shard are served: within the
 * test's patience, which is shorter than the half minute after which a turn that hangs is ended.
 */
@NodeTest
class SlowPartitionsTest {
  private static final RequestOptions PATIENT = new RequestOptions().setTimeoutMs(60_000);
  private static final Instant LONG_AGO = Instant.ofEpochSecond(1_000);
  private static final Buffer KEY = Buffer.buffer("k");
  private static final Map<String, Function<Turn, Future<Void>>> TIMERS = new ConcurrentHashMap<>();
  private static final Map<String, Function<Turn, Future<Void>>> REQUESTS = new ConcurrentHashMap<>();
  private static final AtomicInteger NAMES = new AtomicInteger();

  @TempDir
  private static Path folder;

  private static LocalCluster cluster;
  private static Borough node;
  private static HttpApi http;

  private final Promise<Void> released = Promise.promise();
  private final List<Partition> used = new ArrayList<>();
  private final AtomicInteger begun = new AtomicInteger();
  private long lateMs = -1;

  /** Does what a test has put down for its partition. */
  private static final class Actor extends PartitionActor {
    @Override
    public Future<Void> activate(ReadTurn state) {
      return state.partition().startsWith("actor-broken") ? Future.failedFuture("broken") : Future.succeededFuture();
    }

    @Override
    public Future<Payload> turn(Turn turn) {
      return REQUESTS.getOrDefault(turn.partition(), any -> Future.succeededFuture()).apply(turn).mapEmpty();
    }

    @Override
    public Future<Void> timer(Turn turn, Timer timer) {
      return TIMERS.getOrDefault(turn.partition(), any -> Future.succeededFuture()).apply(turn);
    }
  }

  @BeforeAll
  static void start() {
    cluster = new LocalCluster(folder.resolve("cluster"));
    BoroughOptions options = cluster.options(0).setShards(1).setHttpPort(0);
    options.getRaft().setMaxQueuedBytes(8 << 20); // as with a heap of 256 MiB
    node = cluster.add(options);
    cluster.awaitSettled();
    await(node.deployActor("actor-*", Actor::new, new ActorOptions()));
    http = new HttpApi("http://127.0.0.1:" + await(node.ring()).nodes().get(0).httpPort());
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @AfterEach
  void clean(TestInfo test) {
    if (lateMs >= 0) {
      System.out.println(test.getDisplayName() + ": a timer was late by " + lateMs + " ms");
    }
    released.tryComplete();
    await(Future.all(used.stream().map(each -> each.drop().recover(full -> each.drop())).toList()));
  }

  private Partition partition(String prefix) {
    Partition partition = node.partition(prefix + "-" + NAMES.incrementAndGet());
    used.add(partition);
    return partition;
  }

  private Partition withTimers(Function<Turn, Future<Void>> timer) {
    Partition partition = partition("actor");
    TIMERS.put(partition.name(), timer);
    return partition;
  }

  private Future<Void> hang(Turn turn) {
    begun.incrementAndGet();
    return released.future();
  }

  private static String id(int number) {
    return String.valueOf(1_000_000 + number);
  }

  private static void setDue(Partition partition, int count) {
    await(Future.all(IntStream.range(0, count)
        .mapToObj(i -> partition.setTimer(id(i), LONG_AGO.plusMillis(i), null)).toList()));
  }

  private static void setByATurn(Partition partition, int count, Instant first) {
    REQUESTS.put(partition.name(), turn -> {
      IntStream.range(0, count).forEach(i -> turn.setTimer(id(i), first.plusMillis(i), null));
      return Future.succeededFuture();
    });
    await(node.request(partition.name(), Payload.of(null), PATIENT));
    REQUESTS.remove(partition.name());
  }

  /** Returns a partition whose turn is open, with further requests behind it. */
  private Partition inLongTurn(int requests, Payload each) {
    Partition partition = partition("actor");
    REQUESTS.put(partition.name(), this::hang);
    int before = begun.get();
    for (int i = 0; i < requests; i++) {
      node.request(partition.name(), each, PATIENT);
    }
    Awaitility.await().pollInterval(Duration.ofMillis(2)).until(() -> begun.get() > before);
    return partition;
  }

  private void assertThatTimerRuns(Partition partition, Instant due) {
    Promise<Long> ran = Promise.promise();
    TIMERS.put(partition.name(), turn -> {
      ran.tryComplete(System.nanoTime());
      return Future.succeededFuture();
    });
    long setNanos = System.nanoTime();
    await(partition.setTimer("now", due, null));
    Awaitility.await().until(ran.future()::isComplete);
    timerWasLate((ran.future().result() - setNanos) / 1_000_000);
  }

  void timerWasLate(long ms) {
    lateMs = Math.max(lateMs, ms);
  }

  private void assertThatAnotherIsServed() {
    Partition other = partition("actor");
    assertThatTimerRuns(other, Instant.now());
    assertThatTimerRuns(other, Instant.EPOCH); // before all that the shard has looked at
    await(node.request(other.name(), Payload.of(null)));
    await(other.put(KEY, KEY));
  }

  @Test
  void slowTimersHoldUpNeitherOthersNorTheRequestsOfTheirPartition() {
    Partition slow = withTimers(turn -> {
      begun.incrementAndGet();
      return Vertx.currentContext().owner().timer(50);
    });
    setByATurn(slow, 300, LONG_AGO);
    Awaitility.await().until(() -> begun.get() > 2);
    int before = begun.get();
    await(node.request(slow.name(), Payload.of(null)));
    assertThat(begun.get() - before).as("timers that began while a request waited").isLessThan(20);
    await(slow.put(KEY, KEY));
    assertThatAnotherIsServed();
    assertThat(begun.get()).isLessThan(200);
  }

  @Test
  void aHundredThousandTimersBehindOneThatHangsHoldUpNoOthers() {
    Partition stuck = withTimers(this::hang);
    REQUESTS.put(stuck.name(), turn -> {
      for (int i = 0; i < 50_000; i++) {
        turn.setTimer(turn.payload().<String>body() + i, LONG_AGO.plusMillis(i), null);
      }
      return Future.succeededFuture();
    });
    await(Future.all(node.request(stuck.name(), Payload.of("a"), PATIENT),
        node.request(stuck.name(), Payload.of("b"), PATIENT)));
    assertThatAnotherIsServed();
    assertThat(begun).hasValue(1);
  }

  @Test
  void timersThatWaitForALongTurnHoldUpNoOthers() {
    Partition busy = partition("actor");
    setByATurn(busy, 300, Instant.now().plusMillis(200));
    Instant allDue = Instant.now().plusMillis(500);
    REQUESTS.put(busy.name(), this::hang);
    for (int i = 0; i < ActorOptions.DEFAULT_MAX_QUEUED; i++) {
      node.request(busy.name(), Payload.of(null), PATIENT);
    }
    Awaitility.await().until(() -> Instant.now().isAfter(allDue));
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
    Awaitility.await().until(() -> begun.get() == slow.size());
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
    Awaitility.await().until(() -> begun.get() == 1);
    Future<Long> drop = dropped.drop();
    released.complete();
    await(drop);
    assertThatTimerRuns(dropped, Instant.now());
    assertThatAnotherIsServed();
  }

  @Test
  void writesThatWaitForATurnLeaveRoomForOthers() {
    Partition busy = inLongTurn(1, Payload.of(null));
    Buffer value = Buffer.buffer(new byte[60_000]);
    List<Future<Long>> puts = IntStream.range(0, 150).mapToObj(i -> busy.put(KEY, value)).toList();
    Awaitility.await().until(() -> puts.stream().anyMatch(Future::failed));
    assertThat(http.put("other", "k", "v".repeat(60_000)).status()).isEqualTo(204);
    assertThatAnotherIsServed();
    released.complete();
    await(Future.join(puts).otherwiseEmpty());
    assertThat(puts).filteredOn(Future::succeeded).hasSizeGreaterThan(130);
  }

  /** A gateway has a window for large writes, in which those that wait for a turn stay for a second. */
  @Test
  void largeWritesThatWaitForATurnLeaveRoomInTheGateway() {
    Partition busy = inLongTurn(1, Payload.of(null));
    String value = "v".repeat(1 << 20);
    ExecutorService clients = Executors.newCachedThreadPool();
    try {
      AtomicInteger sent = new AtomicInteger();
      for (int i = 0; i < 30; i++) {
        clients.execute(() -> {
          sent.incrementAndGet();
          http.send("PUT", "/partitions/" + busy.name() + "/entries/k?timeoutMs=60000", value);
        });
      }
      Instant queued = Instant.now().plusMillis(500);
      Awaitility.await().until(() -> sent.get() == 30 && Instant.now().isAfter(queued));
      assertThat(http.put("other", "k", value).status()).isEqualTo(204);
    } finally {
      clients.shutdownNow();
    }
  }

  @Test
  void largeRequestsThatWaitForATurnLeaveMemoryForOthers() {
    Payload large = Payload.of(Buffer.buffer(new byte[1 << 20]));
    Partition busy = inLongTurn(1, large);
    long fitting = Math.min(900, Runtime.getRuntime().maxMemory() / 8 >> 20);
    for (int i = 0; i < fitting + 10; i++) {
      node.request(busy.name(), large, PATIENT);
    }
    await(node.request(partition("actor").name(), Payload.of(null))); // behind them on the actors' context
    await(node.request(partition("actor").name(), large));
  }

  @Test
  void requestsThatAHandlerDoesNotAnswerLeaveRoomForOtherPartitions() {
    node.requestHandler(request -> request.partition().name().equals("unanswered")
        ? released.future().mapEmpty() : Future.succeededFuture());
    List<Future<Payload>> open = IntStream.range(0, new BoroughOptions().getMaxRequestsInFlight() + 1)
        .mapToObj(i -> node.request("unanswered", Payload.of(null), PATIENT)).toList();
    Awaitility.await().until(() -> open.stream().anyMatch(Future::failed));
    await(node.request("answered", Payload.of(null)));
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
    Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> await(counter.timers(null, 1)).isEmpty());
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
    Awaitility.await().until(() -> await(partition.timers(null, 10)).size() == 1);
    assertThat(ran).containsExactly(id(0), id(3), id(4), id(5), id(4));
  }
}
