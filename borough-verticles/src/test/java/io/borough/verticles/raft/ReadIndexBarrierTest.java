package io.borough.verticles.raft;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Ids.busId;
import static io.borough.testing.Ids.nodeId;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.borough.impl.message.RaftMessages.ConfirmTerms;
import io.borough.impl.message.StorageMessages.ReadReply;
import io.borough.testing.NodeTest;
import io.borough.testing.WatchedVertx;
import io.borough.verticles.FakeBus;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a leader must know before it answers a read. */
@NodeTest
class ReadIndexBarrierTest {
  private static final UUID GROUP = UUID.fromString("6a1f1c1e-93f5-4c0e-8b1d-0c8f6b7a0002");
  private static final Duration PATIENCE = Duration.ofSeconds(40);
  private static final String APPEND = "RaftServerImpl.appendEntries";
  private static final String VOTE = "RaftServerImpl.requestVote";

  @TempDir
  private static Path folder;

  private static Vertx vertx;
  private static FakeBus bus;
  private static TestNode a;
  private static TestNode b;
  private static TestNode c;

  private final Set<String> cutOff = ConcurrentHashMap.newKeySet(); // what is said from and to these is lost

  @BeforeAll
  static void start() {
    vertx = new WatchedVertx().get();
    bus = new FakeBus(vertx);
    a = node("a").start();
    b = node("b").start();
    c = node("c").start();
    a.open(GROUP, a);
    await().atMost(PATIENCE).until(a::leads);
    a.grow(GROUP, b, c);
  }

  @AfterEach
  void heal() {
    cutOff.clear();
    CodeInjectionForTesting.remove(APPEND);
    CodeInjectionForTesting.remove(VOTE);
    bus.heal();
    a.deposable(false);
    a.takeOverFrom(b, c);
  }

  @AfterAll
  static void stop() {
    TestNode.stopAll(List.of(a, b, c));
    await(vertx.close());
  }

  private static TestNode node(String nodeId) {
    return new TestNode(vertx, bus, nodeId, folder.resolve(nodeId), TestNode.options().setElectionTimeoutMs(1_200));
  }

  private static TestNode leader(TestNode... nodes) {
    return Stream.of(nodes).filter(TestNode::leads).findFirst().orElse(null);
  }

  private void cutOff(TestNode node) {
    CodeInjectionForTesting.Code lose = (local, remote, args) -> {
      if (cutOff.contains(String.valueOf(local)) || cutOff.contains(String.valueOf(remote))) {
        throw new IllegalStateException("cut off by the test");
      }
      return false;
    };
    CodeInjectionForTesting.put(APPEND, lose);
    CodeInjectionForTesting.put(VOTE, lose);
    cutOff.add(TestNode.peerId(node.nodeId()));
  }

  /**
   * The heart of it: a leader that is cut off from Raft still believes that it leads while the others have elected
   * another and gone on. Without the barrier it answers with what is old. The bus between the nodes works here, so that
   * the other voters answer that their term is another.
   */
  @Test
  void aDeposedLeaderAnswersNoRead() {
    await(a.put("k", "old"));
    synchronized (a.division()) { // Ratis steps down under this lock, so a leads however long the election takes
      assertThat(a.get("k")).as("the lock holds up no read").isEqualTo("old");
      cutOff(a);
      a.deposable(true);
      TestNode leader = await().atMost(PATIENCE).until(() -> leader(b, c), found -> found != null);
      await(leader.put("k", "new"));
      assertThatAnswersNoRead(leader);
      assertThat(a.leads()).as("there were two leaders throughout").isTrue();
    }
    cutOff.clear();
    await().atMost(PATIENCE).untilAsserted(() -> assertThat(a.getLocal("k")).isEqualTo("new"));
  }

  private void assertThatAnswersNoRead(TestNode leader) {
    List<Future<ReadReply>> reads = new ArrayList<>(); // all begun after the new value was acknowledged
    for (int i = 0; i < 50; i++) {
      reads.add(a.read("k", false, 1_000));
    }
    await(Future.join(reads).otherwiseEmpty());
    assertThat(reads).allMatch(Future::failed);
    assertThat(a.getLocal("k")).as("an explicitly weaker read asks nobody").isEqualTo("old");
    assertThat(leader.get("k")).isEqualTo("new");
  }

  /** One voter of the two is enough. {@code ReadIndexRoundsTest} shows how soon the second one is asked. */
  @Test
  void oneSilentVoterDoesNotMatter() {
    await(a.put("k", "v"));
    bus.lose((from, to, message) -> message instanceof ConfirmTerms && to.equals(busId("b"))); // the first to be asked
    for (int i = 0; i < 20; i++) {
      assertThat(TestNode.text(await(a.read("k", false, TestNode.CALL_MS)))).isEqualTo("v");
    }
  }

  /** Reads that come together share a round: one question per voter, not one per read. */
  @Test
  void manyReadsShareARound() {
    await(a.put("k", "v"));
    AtomicInteger questions = new AtomicInteger();
    bus.lose((from, to, message) -> {
      if (message instanceof ConfirmTerms) {
        questions.incrementAndGet();
      }
      return false;
    });
    List<Future<ReadReply>> reads = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      reads.add(a.read("k", false, TestNode.CALL_MS));
    }
    reads.forEach(read -> assertThat(TestNode.text(await(read))).isEqualTo("v"));
    assertThat(questions).hasValueLessThan(200);
  }

  /** A read that follows a write's answer sees it, whoever leads. */
  @Test
  void readsSeeAcknowledgedWrites() {
    for (int i = 0; i < 50; i++) {
      await(a.put("k", "v" + i));
      assertThat(a.get("k")).isEqualTo("v" + i);
    }
  }
}
