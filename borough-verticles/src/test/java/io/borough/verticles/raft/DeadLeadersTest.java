package io.borough.verticles.raft;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.borough.impl.message.RaftMessages.PreVoteRequest;
import io.borough.testing.LongTest;
import io.borough.testing.NodeTest;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Replicas that never stand for election after a timeout. */
@NodeTest
class DeadLeadersTest extends ThreeNodes {
  private static final UUID GROUP = UUID.fromString("6a1f1c1e-93f5-4c0e-8b1d-0c8f6b7a0007");
  private static final Duration PATIENCE = Duration.ofSeconds(40);
  private static final int ELECTION_MS = 12_000; // a thread of Ratis outlives its server by as much

  @BeforeEach
  void start() {
    start(GROUP, TestNode.options().setElectionTimeoutMs(ELECTION_MS));
    a.grow(GROUP, b.withoutElectionTimer(), c.withoutElectionTimer());
  }

  @Test
  void aLeaderThatHasEndedIsReplacedBeforeTheElectionTimeout() {
    await(a.put("k", "1"));
    PreVoteRequest early = new PreVoteRequest(
        GROUP, a.state().term(), TestNode.peerId(a.nodeId()), TestNode.peerId(c.nodeId()), Long.MAX_VALUE, 1);
    assertThatThrownBy(() -> b.call(early)).as("while the leader lives").hasMessageContaining("the leader may live");

    a.stop();
    TestNode leader = await().atMost(PATIENCE).until(() -> b.leads() ? b : c.leads() ? c : null, each -> each != null);
    assertThat(leader.get("k")).isEqualTo("1");
    await(leader.put("k", "2"));
    assertThat(leader.get("k")).isEqualTo("2");
  }

  /**
   * Ratis appends to its log under a lock, for which the event loop must not wait: it serves the other shards too.
   * LastLogEntryTest and ArchitectureTest show the same without a node.
   */
  @Test
  @LongTest
  void aVoterWhoseDiskHangsAnswersOn() {
    CompletableFuture<Void> disk = new CompletableFuture<>();
    Set<Object> logged = ConcurrentHashMap.newKeySet();
    AtomicBoolean hangs = new AtomicBoolean();
    CodeInjectionForTesting.put(LogSegment.APPEND_RECORD, (segment, entry, none) -> {
      if (!logged.add(entry) && hangs.compareAndSet(false, true)) { // the leader logs it first, then a follower
        disk.join();
      }
      return false;
    });
    try {
      await(a.put("k", "1"));
      await().atMost(PATIENCE).untilTrue(hangs);
      long term = a.state().term();
      a.stop();
      for (TestNode voter : List.of(b, c)) {
        List<Future<?>> answers = new ArrayList<>();
        await().atMost(PATIENCE).until(() -> {
          answers.add(voter.answer(new PreVoteRequest(
              GROUP, term, TestNode.peerId(a.nodeId()), TestNode.peerId(voter.nodeId()), Long.MAX_VALUE, 1)));
          return answers.stream().anyMatch(Future::isComplete);
        });
      }
    } finally {
      CodeInjectionForTesting.remove(LogSegment.APPEND_RECORD);
      disk.complete(null);
    }
  }
}
