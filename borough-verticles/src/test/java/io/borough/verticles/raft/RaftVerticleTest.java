package io.borough.verticles.raft;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.UnavailableException;
import io.borough.impl.async.NodeClock;
import io.borough.impl.message.RaftMessages.BeginTurn;
import io.borough.impl.message.RaftMessages.EndTurn;
import io.borough.impl.message.RaftMessages.OpenGroup;
import io.borough.impl.message.RaftMessages.TurnBegun;
import io.borough.impl.message.RaftMessages.WriteReply;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.PartitionHash;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.ShardId;
import io.borough.testing.NodeTest;
import io.borough.testing.WatchedVertx;
import io.borough.verticles.FakeBus;
import io.borough.verticles.statemachine.ShardStore;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** One node: restarts, faults and limits. */
@NodeTest
@ExtendWith(VertxExtension.class)
class RaftVerticleTest {
  private static final UUID GROUP = UUID.fromString("6a1f1c1e-93f5-4c0e-8b1d-0c8f6b7a0001");
  private static final Duration PATIENCE = Duration.ofSeconds(20);
  /** Ratis's thread of a leader ends only after its election timeout, which is long in some other classes. */
  private static final Set<Thread> EARLIER = Thread.getAllStackTraces().keySet();

  private static final List<CompletableFuture<Void>> ENDING = new ArrayList<>();
  private static final AtomicInteger TESTS = new AtomicInteger();

  @TempDir
  private static Path root;

  private final Vertx vertx = new WatchedVertx().get();
  private final FakeBus bus = new FakeBus(vertx);
  private Path folder;
  private TestNode node;

  @BeforeEach
  void start() {
    folder = root.resolve("test-" + TESTS.incrementAndGet());
    node = new TestNode(vertx, bus, "a", folder, TestNode.options()).start();
  }

  /** The next test need not wait: its node has a Vert.x, a bus and a folder of its own. */
  @AfterEach
  void stop() {
    TestNode last = node;
    ENDING.add(CompletableFuture.runAsync(() -> {
      last.stop();
      await(vertx.close());
    }, task -> new Thread(task, "stop").start()));
  }

  @AfterAll
  static void awaitStops() {
    ENDING.forEach(CompletableFuture::join);
  }

  private void lead() {
    node.open(GROUP, node);
    await().atMost(PATIENCE).until(node::leads);
  }

  /** Ratis has locked the group's folder when the store is opened, and would keep it locked. */
  @Test
  void anOpeningThatFailsWithinRatisNamesItsCauseAndCanBeRepeated() {
    AtomicBoolean fails = new AtomicBoolean(true);
    node.stop();
    node = new TestNode(vertx, bus, "a", folder, TestNode.options()).around(store -> {
      if (fails.getAndSet(false)) {
        store.close();
        throw ErrorCode.STORAGE_FAILED.failure("Too many open files");
      }
      return store;
    }).start();
    assertThatThrownBy(() -> node.open(GROUP, node)).hasMessageContaining("Too many open files");
    lead();
  }

  /** Errors pass, as when the machine has no thread left for a moment, and the node's groups must not end with them. */
  @Test
  void afterAnErrorTheNextGroupIsOpenedAndTheNextWriteTaken() {
    AtomicBoolean opening = new AtomicBoolean(true);
    AtomicBoolean writing = new AtomicBoolean();
    node.stop();
    node = new TestNode(vertx, bus, "a", folder, TestNode.options())
        .around(store -> failingOnce(store, opening))
        .by(new NodeClock() {
          @Override
          public long wallMs() {
            return SYSTEM.wallMs();
          }

          @Override
          public long nanos() {
            failOnce(writing);
            return SYSTEM.nanos();
          }
        }).start();
    assertThatThrownBy(() -> node.open(GROUP, node)).hasMessageContaining("thrown by the test");
    lead();
    writing.set(true);
    assertThatThrownBy(() -> await(node.put("k", "1"))).hasMessageContaining("thrown by the test");
    await(node.put("k", "2"));
    assertThat(node.get("k")).isEqualTo("2");
  }

  private static ShardStore failingOnce(ShardStore store, AtomicBoolean next) {
    Class<?>[] types = {ShardStore.class};
    return (ShardStore) Proxy.newProxyInstance(ShardStore.class.getClassLoader(), types, (proxy, method, values) -> {
      failOnce(next);
      try {
        return method.invoke(store, values);
      } catch (InvocationTargetException e) {
        throw e.getCause();
      }
    });
  }

  /** Throws an error on the next worker thread that comes by. */
  private static void failOnce(AtomicBoolean next) {
    if (Thread.currentThread().getName().startsWith("borough-raft-") && next.compareAndSet(true, false)) {
      throw new OutOfMemoryError("thrown by the test");
    }
  }

  /** So that replicas need no ring to refuse what an old ring sends them. */
  @Test
  void theLeaderWritesIntoTheLogWhichPartitionsTheShardHolds() {
    node.open(GROUP, node);
    await().atMost(PATIENCE).until(node::leads);
    await(node.put("k", "v"));
    List<NodeId> nodes = List.of(node.nodeId());
    RingShard system = new RingShard(ShardId.SYSTEM, 0, UUID.randomUUID(), 1, null, nodes, null);
    RingShard own = new RingShard(TestNode.SHARD, 0, GROUP, 1, null, nodes, null);
    long point = PartitionHash.of(TestNode.PARTITION);
    RingShard other = new RingShard(ShardId.of(2), point, UUID.randomUUID(), 1, null, nodes, null);
    node.learn(new Ring("borough", "c1", 1, List.of(node.row()), List.of(system, own, other), List.of()));
    await().atMost(PATIENCE).untilAsserted(() -> assertThatThrownBy(() -> node.get("k"))
        .isInstanceOfSatisfying(UnavailableException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.PARTITION_MOVED)));
    assertThatThrownBy(() -> await(node.put("k", "w"))).isInstanceOf(UnavailableException.class);
  }

  /** A founder that waits for a silence among nobody keeps all others waiting; and so after each of its restarts. */
  @Test
  void theOnlyVoterLeadsWithoutAnElectionTimeout() {
    node.stop();
    node = new TestNode(vertx, bus, "a", folder, TestNode.options()).withoutElectionTimer().start();
    node.open(GROUP, node);
    await().atMost(PATIENCE).until(node::leads);
    await(node.put("k", "v"));
    node.stop();
    node = new TestNode(vertx, bus, "a", folder, TestNode.options()).withoutElectionTimer().start();
    node.open(GROUP);
    await().atMost(PATIENCE).until(node::leads);
    assertThat(node.get("k")).isEqualTo("v");
  }

  /** The log is the only memory of what the store had not flushed. */
  @Test
  void whatWasWrittenIsThereAfterARestart() {
    lead();
    for (int i = 0; i < 100; i++) {
      await(node.put("k" + i, "v" + i));
    }
    node.stop();
    node = new TestNode(vertx, bus, "a", folder, TestNode.options()).start();
    node.open(GROUP);
    await().atMost(PATIENCE).until(node::leads);
    assertThat(node.get("k0")).isEqualTo("v0");
    assertThat(node.get("k99")).isEqualTo("v99");
    assertThat(await(node.put("k0", "again")).revision()).isGreaterThan(100);
  }

  /** Such a store holds writes that the group has lost, and would skip the entries that took their indexes. */
  @Test
  void aStoreThatHasAppliedAnEntryOfAnotherTermThanItsLogHasFailsOnOpening() {
    lead();
    await(node.put("k", "v"));
    node.stop();
    node = new TestNode(vertx, bus, "a", folder, TestNode.options()).around(RaftVerticleTest::ofEarlierTerm).start();
    node.answer(new OpenGroup(TestNode.SHARD, GROUP, List.of()));
    await().atMost(PATIENCE).until(() -> node.failedReplicas() > 0);
    assertThatThrownBy(() -> node.getLocal("k")).isInstanceOf(BoroughException.class);
  }

  private static ShardStore ofEarlierTerm(ShardStore store) {
    Class<?>[] types = {ShardStore.class};
    return (ShardStore) Proxy.newProxyInstance(ShardStore.class.getClassLoader(), types, (proxy, method, values) ->
        method.getName().equals("appliedTerm") ? store.appliedTerm() - 1 : method.invoke(store, values));
  }

  /** Refused before anything breaks; and what was written can still be read, and moved to where there is room. */
  @Test
  void aFullDiskRefusesWritesAndServesReads() {
    lead();
    await(node.put("k", "v"));
    node.stop();
    node = new TestNode(vertx, bus, "a", folder, TestNode.options()).wanting(1L << 60).start();
    node.open(GROUP);
    await().atMost(PATIENCE).until(node::leads);
    await().atMost(PATIENCE).untilAsserted(() -> assertThatThrownBy(() -> await(node.put("k", "w")))
        .isInstanceOfSatisfying(UnavailableException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.DISK_FULL)));
    assertThat(node.get("k")).isNotNull();
    long term = node.state().term();
    assertCode(node.answer(new BeginTurn(TestNode.SHARD, TestNode.PARTITION, term, false, 60_000, false)),
        ErrorCode.DISK_FULL);
    TurnBegun reading =
        (TurnBegun) node.call(new BeginTurn(TestNode.SHARD, TestNode.PARTITION, term, true, 60_000, false));
    node.call(new EndTurn(TestNode.SHARD, TestNode.PARTITION, reading.turn()));
  }

  /** A queue without a bound is an OutOfMemoryError. */
  @Test
  void writesBeyondTheQueueAreRefused() {
    node.stop();
    node = new TestNode(vertx, bus, "a", folder,
        TestNode.options().setMaxQueuedCommands(10).setMaxEntryCommands(1).setMaxEntriesInFlight(1)).start();
    lead();
    List<Future<WriteReply>> writes = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      writes.add(node.put("k" + i, "v"));
    }
    await(Future.join(writes).otherwiseEmpty());
    assertThat(writes).filteredOn(Future::failed).isNotEmpty()
        .allSatisfy(write -> assertThat(((BoroughException) write.cause()).code())
            .isEqualTo(ErrorCode.OVERLOADED));
    assertThat(writes).filteredOn(Future::succeeded).hasSizeGreaterThanOrEqualTo(10);
  }

  /** A founder that stopped before its first entry restarts without a configuration: it waits for ever unless told. */
  @Test
  void aFounderThatHadLoggedNothingBeginsAgain() {
    node.open(GROUP); // a folder without any entry
    node.stop();
    node = new TestNode(vertx, bus, "a", folder, TestNode.options()).start();
    lead();
    assertThat(await(node.put("k", "v")).revision()).isPositive();
  }

  /** Ratis calls System.exit when its port is taken: the application would die, and without a word. */
  @Test
  void aTakenPortIsAnErrorThatNamesTheOption() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      TestNode other = new TestNode(vertx, bus, "b", folder.resolve("b"), TestNode.options());
      assertThatThrownBy(() -> other.start(taken.getLocalPort()))
          .isInstanceOfSatisfying(BoroughException.class, e -> assertThat(e.code())
              .isEqualTo(ErrorCode.ADDRESS_IN_USE))
          .hasMessageContaining("raftPort");
    }
    await().atMost(PATIENCE).untilAsserted(() -> assertThat(threadsOf("b-i")).isEmpty());
  }

  /** A node may start and stop many times in a JVM. */
  @Test
  void noThreadIsLeftBehind() {
    lead();
    await(node.put("k", "v"));
    assertThat(threadsOf("a-i")).isNotEmpty();
    node.stop();
    await().atMost(PATIENCE).untilAsserted(() -> assertThat(threadsOf("a-i")).isEmpty());
  }

  private static List<String> threadsOf(String peerId) {
    return Thread.getAllStackTraces().keySet().stream().filter(thread -> !EARLIER.contains(thread))
        .map(Thread::getName)
        .filter(name -> name.startsWith(peerId) || name.startsWith("borough-raft-" + peerId)).toList();
  }

  private static void assertCode(Future<?> future, ErrorCode code) {
    assertThatThrownBy(() -> await(future)).isInstanceOfSatisfying(BoroughException.class,
        e -> assertThat(e.code()).isEqualTo(code));
  }
}
