package io.borough.verticles.raft;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Ids.nodeId;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.RejectedException;
import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.RaftMessages.WriteReply;
import io.borough.impl.message.RaftMessages.WriteRequest;
import io.borough.impl.message.RaftRole;
import io.borough.testing.NodeTest;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Writes, reads and refusals of a group on one node without faults. */
@NodeTest
class SingleReplicaTest {
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  @RegisterExtension
  private static SharedServers servers = new SharedServers("a");

  private final UUID group = UUID.randomUUID();
  private final TestNode node = servers.node("a");

  private void lead() {
    node.open(group, node);
    await().atMost(PATIENCE).until(node::leads);
  }

  /** A founder that did not elect itself could never serve. */
  @Test
  void oneNodeWritesAndReads() {
    lead();
    assertThat(await(node.put("k", "v")).revision()).isPositive();
    assertThat(node.get("k")).isEqualTo("v");
    assertThat(node.getLocal("k")).isEqualTo("v");
    assertThat(node.claims()).extracting(LeaderHint::nodeId).containsExactly(nodeId("a"));
  }

  /** Opening is repeated on every tick of the placement: the second time must change nothing. */
  @Test
  void openingTwiceIsOpeningOnce() {
    lead();
    await(node.put("k", "v"));
    node.open(group, node);
    assertThat(node.get("k")).isEqualTo("v");
  }

  /** In the log it would stop every replica, and again after each of their starts. */
  @Test
  void aWriteThatNoReplicaCouldReadLeavesTheShardAsItIs() {
    lead();
    byte[] newer = Command.of("p", new Mutation.Delete(Buffer.buffer("k"))).toBytes();
    newer[0] = 2;
    assertThatThrownBy(() -> node.call(new WriteRequest(node.shard(), null, newer)))
        .isInstanceOfSatisfying(RejectedException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.FORMAT_TOO_NEW));
    await(node.put("k", "v"));
    assertThat(node.get("k")).isEqualTo("v");
  }

  /** A refused condition is an answer with the current revision, not a failure of Raft that would be retried. */
  @Test
  void aRefusedConditionTellsTheCurrentRevision() {
    lead();
    long revision = await(node.putIf("k", "v", 0)).revision();
    assertThatThrownBy(() -> await(node.putIf("k", "w", 0)))
        .isInstanceOfSatisfying(RejectedException.class, e -> {
          assertThat(e.code()).isEqualTo(ErrorCode.REVISION_MISMATCH);
          assertThat(e.currentRevision()).hasValue(revision);
        });
    assertThat(node.get("k")).isEqualTo("v");
  }

  /** An entry above Ratis's limit would depose the leader: it must be refused before it gets there. */
  @Test
  void aWriteThatFitsNoEntryIsRefused() {
    lead();
    Command large = Command.of(TestNode.PARTITION, new Mutation.Put(
        Buffer.buffer("k"), Buffer.buffer(new byte[TestNode.options().getMaxEntryBytes()])));
    assertCode(node.write(large, TestNode.CALL_MS), ErrorCode.BATCH_TOO_LARGE);
    Command largest = Command.of(TestNode.PARTITION, new Mutation.Put(
        Buffer.buffer("k"), Buffer.buffer(new byte[TestNode.options().getMaxEntryBytes() - 256])));
    assertThat(await(node.write(largest, TestNode.CALL_MS)).revision()).isPositive();
    assertThat(node.claims()).hasSize(1); // it never stopped leading
    assertThat(node.knownLeader()).isEqualTo(nodeId("a"));
  }

  /** Ratis is paid per entry: writes that come together must share one. */
  @Test
  void manyWritesShareAnEntry() {
    lead();
    long before = node.state().commitIndex();
    List<Future<WriteReply>> writes = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      writes.add(node.put("k" + i, "v"));
    }
    List<Long> revisions = new ArrayList<>();
    writes.forEach(write -> revisions.add(await(write).revision()));
    assertThat(revisions).isSorted().doesNotHaveDuplicates(); // in the order in which they were sent
    assertThat(node.state().commitIndex() - before).isBetween(1L, 100L);
  }

  /** A node that does not hold the shard must say so, so that the asker's routing goes on. */
  @Test
  void aShardThatIsNotHereIsRefused() {
    assertCode(node.put("k", "v"), ErrorCode.STALE_EPOCH);
    assertCode(node.read("k", false, TestNode.CALL_MS), ErrorCode.STALE_EPOCH);
  }

  /** A group without a configuration of its own waits to be added: it must neither elect itself nor serve. */
  @Test
  void anEmptyGroupWaits() {
    node.open(group);
    assertThat(node.state().role()).isEqualTo(RaftRole.LEARNER);
    assertCode(node.put("k", "v"), ErrorCode.NO_QUORUM);
  }

  private static void assertCode(Future<?> future, ErrorCode code) {
    assertThatThrownBy(() -> await(future)).isInstanceOfSatisfying(BoroughException.class,
        e -> assertThat(e.code()).isEqualTo(code));
  }
}
