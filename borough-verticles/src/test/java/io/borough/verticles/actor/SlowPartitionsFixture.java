package io.borough.verticles.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Partition;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.kit.Waits;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.TestInfo;

/**
 * Whatever one partition does, the timers, requests and writes of another one in the same shard are served: within the
 * test's patience, which is shorter than the half minute after which a turn that hangs is ended.
 */
abstract class SlowPartitionsFixture {
  static final RequestOptions PATIENT = new RequestOptions().setTimeoutMs(60_000);
  static final Instant LONG_AGO = Instant.ofEpochSecond(1_000);
  static final Buffer KEY = Buffer.buffer("k");

  final Map<String, Function<Turn, Future<Void>>> onTimer = new ConcurrentHashMap<>();
  final Map<String, Function<Turn, Future<Void>>> onRequest = new ConcurrentHashMap<>();
  final Promise<Void> released = Promise.promise();
  private final List<Partition> used = new ArrayList<>();
  final AtomicInteger begun = new AtomicInteger();
  private LocalCluster real; // null in the simulation
  private Borough node;
  private long lateMs = -1;

  /** Does what a test has put down for its partition. */
  private final class Actor extends PartitionActor {
    @Override
    public Future<Void> activate(ReadTurn state) {
      return state.partition().startsWith("actor-broken") ? Future.failedFuture("broken") : Future.succeededFuture();
    }

    @Override
    public Future<Payload> turn(Turn turn) {
      return onRequest.getOrDefault(turn.partition(), any -> Future.succeededFuture()).apply(turn).mapEmpty();
    }

    @Override
    public Future<Void> timer(Turn turn, Timer timer) {
      return onTimer.getOrDefault(turn.partition(), any -> Future.succeededFuture()).apply(turn);
    }
  }

  static BoroughOptions configure(BoroughOptions options) {
    options.getRaft().setMaxQueuedBytes(8 << 20); // as with a heap of 256 MiB
    return options.setShards(1);
  }

  void startRealNode(Path folder) {
    real = new LocalCluster(folder);
    real.add(configure(real.options(0)).setHttpPort(0));
    real.awaitSettled();
    deploy(real.node(0));
  }

  void deploy(Borough started) {
    node = started;
    await(node.deployActor("actor-*", Actor::new, new ActorOptions()));
  }

  Borough node() {
    return node;
  }

  Waits waits() {
    return Waits.REAL;
  }

  final <T> T await(Future<T> future) {
    return waits().await(future);
  }

  @AfterEach
  void clean(TestInfo test) {
    if (lateMs >= 0) {
      System.out.println(test.getDisplayName() + ": a timer was late by " + lateMs + " ms");
    }
    released.tryComplete();
    LocalCluster closing = real;
    try (closing) {
      await(Future.all(used.stream().map(each -> each.drop().recover(full -> each.drop())).toList()));
    }
  }

  Partition partition(String prefix) {
    Partition partition = node.partition(prefix + "-" + used.size());
    used.add(partition);
    return partition;
  }

  Partition withTimers(Function<Turn, Future<Void>> timer) {
    Partition partition = partition("actor");
    onTimer.put(partition.name(), timer);
    return partition;
  }

  Future<Void> hang(Turn turn) {
    begun.incrementAndGet();
    return released.future();
  }

  static String id(int number) {
    return String.valueOf(1_000_000 + number);
  }

  void setDue(Partition partition, int count) {
    await(Future.all(IntStream.range(0, count)
        .mapToObj(i -> partition.setTimer(id(i), LONG_AGO.plusMillis(i), null)).toList()));
  }

  void setByATurn(Partition partition, int count, Instant first) {
    onRequest.put(partition.name(), turn -> {
      IntStream.range(0, count).forEach(i -> turn.setTimer(id(i), first.plusMillis(i), null));
      return Future.succeededFuture();
    });
    await(node.request(partition.name(), Payload.of(null), PATIENT));
    onRequest.remove(partition.name());
  }

  /** Returns a partition whose turn is open, with further requests behind it. */
  Partition inLongTurn(int requests, Payload each) {
    Partition partition = partition("actor");
    onRequest.put(partition.name(), this::hang);
    int before = begun.get();
    for (int i = 0; i < requests; i++) {
      node.request(partition.name(), each, PATIENT);
    }
    waits().until(() -> begun.get() > before);
    return partition;
  }

  void assertThatTimerRuns(Partition partition, Instant due) {
    Promise<Long> ran = Promise.promise();
    onTimer.put(partition.name(), turn -> {
      ran.tryComplete(waits().nanos());
      return Future.succeededFuture();
    });
    long setNanos = waits().nanos();
    await(partition.setTimer("now", due, null));
    waits().until(ran.future()::isComplete);
    timerWasLate((ran.future().result() - setNanos) / 1_000_000);
  }

  void timerWasLate(long ms) {
    lateMs = Math.max(lateMs, ms);
  }

  void assertThatAnotherIsServed() {
    Partition other = partition("actor");
    assertThatTimerRuns(other, waits().now());
    assertThatTimerRuns(other, Instant.EPOCH); // before all that the shard has looked at
    await(node.request(other.name(), Payload.of(null)));
    await(other.put(KEY, KEY));
  }

  /** Fills the queue with writes that wait for a turn, and then has another partition write as large a value. */
  void assertThatWaitingWritesLeaveRoom(Consumer<String> put) {
    Partition busy = inLongTurn(1, Payload.of(null));
    Buffer value = Buffer.buffer(new byte[60_000]);
    List<Future<Long>> puts = IntStream.range(0, 150).mapToObj(i -> busy.put(KEY, value)).toList();
    waits().until(() -> puts.stream().anyMatch(Future::failed));
    put.accept("v".repeat(60_000));
    assertThatAnotherIsServed();
    released.complete();
    await(Future.join(puts).otherwiseEmpty());
    assertThat(puts).filteredOn(Future::succeeded).hasSizeGreaterThan(130);
  }
}
