package io.borough.verticles.raft;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.borough.error.ErrorCode;
import io.borough.impl.async.NodeClock;
import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.message.StorageMessages.ReadResult;
import io.borough.testing.LongTest;
import io.borough.testing.NodeTest;
import io.borough.testing.WatchedVertx;
import io.borough.verticles.FakeBus;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three nodes, of which one has the true time: the log's clock must be true whoever leads. */
@NodeTest
class WrongClocksTest {
  private static final UUID GROUP = UUID.fromString("6a1f1c1e-93f5-4c0e-8b1d-0c8f6b7a0009");
  private static final Duration PATIENCE = Duration.ofSeconds(40);
  private static final long HOUR_MS = TimeUnit.HOURS.toMillis(1);

  @TempDir
  Path folder;

  private final Vertx vertx = new WatchedVertx().get();
  private final FakeBus bus = new FakeBus(vertx);
  private final AtomicLong reads = new AtomicLong();
  private List<TestNode> nodes;

  /** Starts the nodes. The third node's clock is a day behind, always or at every second reading. */
  private void start(boolean strobes) {
    nodes = List.of(node("a", () -> 0), node("b", () -> HOUR_MS),
        node("c", () -> strobes && reads.incrementAndGet() % 2 == 0 ? 0 : -24 * HOUR_MS));
    TestNode[] all = nodes.toArray(new TestNode[0]);
    nodes.forEach(TestNode::start);
    nodes.forEach(node -> node.open(GROUP, all));
    await().atMost(PATIENCE).until(() -> leader() != null);
  }

  private TestNode node(String nodeId, LongSupplier errorMs) {
    return new TestNode(vertx, bus, nodeId, folder.resolve(nodeId), TestNode.options()).by(new NodeClock() {
      @Override
      public long wallMs() {
        return System.currentTimeMillis() + errorMs.getAsLong();
      }

      @Override
      public long nanos() {
        return System.nanoTime();
      }
    });
  }

  @AfterEach
  void stop() {
    TestNode.stopAll(nodes);
    await(vertx.close());
  }

  private TestNode leader() {
    return nodes.stream().filter(TestNode::leads).findFirst().orElse(null);
  }

  private void lead(TestNode next) {
    next.takeOverFrom(nodes.toArray(TestNode[]::new));
  }

  private void put(TestNode node, String key, long ttlMs) {
    Command put = Command.of(
        TestNode.PARTITION, new Mutation.PutExpiring(Buffer.buffer(key), Buffer.buffer("v"), ttlMs));
    await().atMost(PATIENCE).ignoreExceptions() // a new leader first hears the others' clocks
        .until(() -> await(node.write(put, TestNode.CALL_MS)).revision() > 0);
  }

  @Test
  void entriesLiveAsLongAsTheyShouldWhoeverLeads() {
    start(true);
    for (TestNode next : nodes) {
      lead(next);
      put(next, "hour", HOUR_MS);
      ReadResult found = await(next.read("hour", false, TestNode.CALL_MS)).found().get(0);
      assertThat(found.expiresMs() - System.currentTimeMillis()).as("led by %s", next.nodeId())
          .isBetween(HOUR_MS - 60_000, HOUR_MS + 60_000);

      long begun = System.nanoTime();
      put(next, "moment", 300);
      await().atMost(PATIENCE).pollInterval(Duration.ofMillis(5)).until(() -> next.get("moment") == null);
      assertThat(System.nanoTime() - begun).as("never early, but for the clock's slew of one percent")
          .isGreaterThan(TimeUnit.MILLISECONDS.toNanos(297));
      assertThat(next.get("hour")).isEqualTo("v");
    }
  }

  /** Compares the shard's times with true ones before and after them. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @LongTest
  void timersAreNeverEarlyAndTheShardsTimeIsAtMostFiveSecondsBehind(boolean strobes) {
    record Fired(long shardMs, long trueMs) {}

    start(strobes);
    Map<String, Fired> fired = new ConcurrentHashMap<>();
    nodes.forEach(node -> node.onTimer(fire -> {
      Fired when = new Fired(fire.message().nowMs(), System.currentTimeMillis());
      fire.message().timers().forEach(timer -> fired.putIfAbsent(timer.id().toString(), when));
      fire.fail(ErrorCode.NO_HANDLER.failure("the test has no actors"));
    }));
    for (TestNode next : nodes) {
      lead(next);
      long beforeMs = System.currentTimeMillis();
      put(next, "hour", HOUR_MS);
      assertThat(await(next.read("hour", false, 5_000)).found().get(0).expiresMs() - HOUR_MS)
          .isBetween(beforeMs - 5_000, System.currentTimeMillis() + 5_000);
      put(next, "second", 1_000);
      await().atMost(Duration.ofSeconds(6)).until(() -> next.get("second") == null);
      String name = next.nodeId().text();
      long dueMs = System.currentTimeMillis() + 1_000;
      // Each timer has its own partition: a refused timer holds back the later ones of its partition.
      Map.of("far", dueMs + HOUR_MS / 2, "past" + name, 1L, "at" + name, dueMs, "after" + name, -1_000L)
          .forEach((id, atMs) -> await(next.write(Command.of(id, TestNode.timer(id, atMs)), 5_000)));
      await().atMost(PATIENCE)
          .until(() -> fired.keySet().containsAll(List.of("past" + name, "at" + name, "after" + name)));
      assertThat(fired.get("past" + name).shardMs()).as("led by %s", name).isGreaterThan(beforeMs - 5_000);
      assertThat(List.of(fired.get("at" + name), fired.get("after" + name))).as("led by %s, due %d", name, dueMs)
          .allMatch(timer -> timer.trueMs() >= dueMs - 20); // the clock's slew of one percent, and rounding
      assertThat(fired).doesNotContainKey("far");
    }
  }
}
