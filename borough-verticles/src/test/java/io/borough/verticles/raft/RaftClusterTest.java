package io.borough.verticles.raft;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Ids.busId;
import static io.borough.testing.Ids.nodeId;
import static io.borough.testing.Ids.nodeIds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.RaftMessages.ChangeGroup;
import io.borough.impl.message.RaftMessages.InfoReply;
import io.borough.impl.message.RaftMessages.InfoRequest;
import io.borough.impl.message.RaftMessages.ReplicaStatus;
import io.borough.impl.wire.WireMessage;
import io.borough.options.RaftOptions;
import io.borough.testing.NodeTest;
import io.vertx.core.Future;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.ratis.server.raftlog.segmented.HangingLogDisk;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.Test;

/** Three nodes: leaders that go, replicas that come back. */
@NodeTest
class RaftClusterTest extends ThreeNodes {
  private static final UUID GROUP = UUID.fromString("6a1f1c1e-93f5-4c0e-8b1d-0c8f6b7a0003");
  private static final Duration PATIENCE = Duration.ofSeconds(40);

  private static final String APPEND = "RaftServerImpl.appendEntries";

  private TestNode node(String nodeId) {
    return node(nodeId, TestNode.options());
  }

  private void startGroupOfThree() {
    start(GROUP, TestNode.options());
    a.grow(GROUP, b, c);
  }

  private void awaitLocal(TestNode node, String key, String value) {
    await().atMost(PATIENCE).untilAsserted(() -> assertThat(node.getLocal(key)).isEqualTo(value));
  }

  private TestNode awaitLeader(TestNode... nodes) {
    return await().atMost(PATIENCE).until(() -> {
      for (TestNode node : nodes) {
        if (node.leads()) {
          return node;
        }
      }
      return null;
    }, found -> found != null);
  }

  /** Raft's heartbeats would keep it the leader, although no caller reaches it and no read is confirmed. */
  @Test
  void aLeaderThatOnlyRaftReachesGivesItsLeadershipAway() {
    startGroupOfThree();
    await(a.put("k", "1"));
    bus.lose((from, to, message) -> from.equals(busId("a")) != to.equals(busId("a")));
    TestNode leader = awaitLeader(b, c);
    assertThat(leader.get("k")).isEqualTo("1");
    await(leader.put("k", "2"));
  }

  /** Its heartbeats go on, and a leader commits nothing that its own log has not written. */
  @Test
  void aLeaderWhoseLogDiskHangsIsReplaced() {
    try (HangingLogDisk disk = new HangingLogDisk()) {
      startGroupOfThree();
      await(a.put("k", "1"));
      b.takeOverFrom(a, c);
      disk.hang(b.row().peerId());
      b.put("k", "2"); // perhaps it is there later, perhaps not
      TestNode leader = awaitLeader(a, c);
      await(leader.put("k", "3"));
      assertThat(leader.get("k")).isEqualTo("3");
    }
    awaitLocal(b, "k", "3");
  }

  /**
   * The new configuration is known to the new node alone when its leader dies; the others go by the old one. Two
   * leaders would each acknowledge what the other never hears of.
   */
  @Test
  void aLeaderThatDiesInTheMiddleOfAChangeTakesNothingWithIt() {
    startGroupOfThree();
    await(a.put("k", "1"));
    TestNode d = node("d").start();
    try {
      d.open(GROUP);
      CodeInjectionForTesting.put(APPEND, (local, remote, args) -> {
        if (local.toString().startsWith("b-") || local.toString().startsWith("c-")) {
          throw new IllegalStateException("cut off by the test");
        }
        return false;
      });
      Future<WireMessage> change = a.answer(
          new ChangeGroup(TestNode.SHARD, nodeIds("a", "b", "c"), List.of(a.row(), b.row(), c.row(), d.row())));
      await().atMost(PATIENCE).until(() -> d.state().peers().size() == 4);
      assertThat(change.isComplete()).isFalse();
      a.stop();
      CodeInjectionForTesting.remove(APPEND);
      TestNode leader = awaitLeader(b, c, d);
      assertThat(leader.get("k")).isEqualTo("1");
      await(leader.put("k", "2"));
      a = node("a").start();
      a.open(GROUP);
      for (TestNode node : List.of(a, b, c)) {
        awaitLocal(node, "k", "2");
      }
    } finally {
      CodeInjectionForTesting.remove(APPEND);
      d.stop();
    }
  }

  /** The shard must live on when the node that leads it goes, and the others must learn who leads then. */
  @Test
  void anotherLeadsWhenTheLeaderGoes() {
    startGroupOfThree();
    await(a.put("k", "1"));
    a.stop();
    TestNode leader = awaitLeader(b, c);
    assertThat(leader.get("k")).isEqualTo("1");
    await(leader.put("k", "2"));
    assertThat(leader.get("k")).isEqualTo("2");
    TestNode other = leader == b ? c : b;
    await().atMost(PATIENCE).untilAsserted(() -> assertThat(other.claims()).isNotEmpty()
        .last().extracting(LeaderHint::nodeId).isEqualTo(leader.nodeId()));
    a = node("a").start(); // at another port
    a.open(GROUP);
    awaitLocal(a, "k", "2");
  }

  /** Of three nodes one has just come back: if the next stopped now, nothing could be committed for a while. */
  @Test
  void aNodeStopsWhenTheOthersCanCommitWithoutIt() {
    startGroupOfThree();
    await(a.put("before", "1"));
    awaitLocal(c, "before", "1");
    c.stop();
    CodeInjectionForTesting.put(APPEND, (local, remote, args) -> {
      if (local.toString().startsWith("c-")) {
        throw new IllegalStateException("not connected yet");
      }
      return false;
    });
    try {
      c = node("c").start();
      c.open(GROUP);
      await(a.put("meanwhile", "2"));
      Future<Void> retired = b.retire();
      await(a.put("more", "3"));
      CodeInjectionForTesting.remove(APPEND);
      await(retired);
      assertThat(c.state().leader()).isEqualTo(nodeId("a"));
      assertThat(c.getLocal("meanwhile")).isEqualTo("2");
    } finally {
      CodeInjectionForTesting.remove(APPEND);
    }
  }

  /** Ports change over restarts, and Ratis keeps the first address it has heard for ever. */
  @Test
  void aPeerThatComesBackAtAnotherPortIsFound() {
    startGroupOfThree();
    int before = b.row().raftPort();
    b.stop();
    await(a.put("meanwhile", "1"));
    b = node("b").start();
    assertThat(b.row().raftPort()).isNotEqualTo(before);
    b.open(GROUP);
    awaitLocal(b, "meanwhile", "1");
    c.stop(); // now the majority needs b
    await(a.put("later", "2"));
    awaitLocal(b, "later", "2");
  }

  /** Operators see the replicas' lag; one that is silent must not keep the answer. */
  @Test
  void theLeaderKnowsTheReplicas() {
    startGroupOfThree();
    await(a.put("k", "1"));
    awaitLocal(b, "k", "1");
    c.stop();
    InfoReply info = await().atMost(PATIENCE).until(() -> (InfoReply) a.call(new InfoRequest(TestNode.SHARD)),
        reply -> reply.replicas().get(1).lag() >= 0); // the leader waits for b only for a second
    assertThat(info.leader()).isEqualTo(nodeId("a"));
    assertThat(info.replicas()).extracting(ReplicaStatus::nodeId)
        .containsExactly(nodeId("a"), nodeId("b"), nodeId("c"));
    assertThat(info.replicas().get(1).lag()).isBetween(0L, 1L);
    assertThat(info.replicas().get(2).lag()).isEqualTo(-1);
  }

  /** A leader without a majority must refuse fast and say that nothing was written, not take writes that time out. */
  @Test
  void aLeaderWithoutAMajorityRefusesWrites() {
    startGroupOfThree();
    a.deposable(true);
    TestNode.stopAll(List.of(b, c));
    await().atMost(PATIENCE).untilAsserted(() -> assertThatThrownBy(() -> await(a.put("k", "v")))
        .isInstanceOfSatisfying(BoroughException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NO_QUORUM)));
  }

  /** A follower that was away for longer than the log is kept gets a snapshot, and then the rest of the log. */
  @Test
  void aFollowerBehindTheLogGetsASnapshot() {
    RaftOptions small =
        TestNode.options().setSnapshotLogBytes(1 << 20).setSegmentBytes(1 << 20).setPreserveLogEntries(0);
    a = node("a", small).impatient().sending(8 << 20).start();
    b = node("b", small).start();
    c = node("c", small).start();
    a.open(GROUP, a);
    await().atMost(PATIENCE).until(a::leads);
    a.grow(GROUP, b, c);
    long lastOfC = a.state().commitIndex();
    c.stop();
    String value = "x".repeat(10_000);
    for (int round = 0; round < 20; round++) {
      List<Future<?>> writes = new ArrayList<>();
      for (int i = 0; i < 20; i++) {
        writes.add(a.put("k" + round + "-" + i, value));
      }
      await(Future.join(writes));
    }
    await().atMost(PATIENCE).until(() -> firstLogIndex(folder.resolve("a")) > lastOfC + 1);
    c = node("c", small).start();
    c.open(GROUP);
    awaitLocal(c, "k0-0", value);
    awaitLocal(c, "k19-19", value);
    assertThat(a.snapshotBytesSent()).as("the snapshot went at its pace").isPositive();
    await(a.put("last", "1"));
    awaitLocal(c, "last", "1");
    c.stop();
    c = node("c", small).start(); // its log begins after the snapshot
    c.open(GROUP);
    awaitLocal(c, "last", "1");
    a.stop();
    a = node("a", small).impatient().start();
    a.open(GROUP);
    awaitLocal(a, "k10-7", value);
    TestNode leader = awaitLeader(a, b, c);
    await(leader.put("end", "1"));
    for (TestNode node : List.of(a, b, c)) {
      awaitLocal(node, "end", "1");
    }
  }

  /** Log, snapshots and store hold what the keys are now, not what they all have been. */
  @Test
  void endlessOverwritesTakeNoMoreRoomThanTheKeys() {
    a = node("a", TestNode.options().setSnapshotLogBytes(1 << 20).setSegmentBytes(1 << 20).setPreserveLogEntries(0))
        .start();
    a.open(GROUP, a);
    await().atMost(PATIENCE).until(a::leads);
    byte[] noise = new byte[5_000];
    Random random = new Random(1); // what it says does not matter, only that it cannot be packed
    for (int round = 0; round < 60; round++) {
      List<Future<?>> writes = new ArrayList<>();
      for (int i = 0; i < 25; i++) {
        random.nextBytes(noise);
        writes.add(a.put("k" + i, HexFormat.of().formatHex(noise))); // 10,000 characters: 15 MB in all
      }
      await(Future.join(writes));
    }
    await().atMost(PATIENCE).untilAsserted(() -> assertThat(bytesIn(folder.resolve("a"))).isLessThan(6 << 20));
  }

  private static long bytesIn(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      return files.mapToLong(file -> file.toFile().isFile() ? file.toFile().length() : 0).sum();
    }
  }

  private static long firstLogIndex(Path node) {
    String[] files = node.resolve(GROUP.toString()).resolve("current").toFile().list();
    long first = Long.MAX_VALUE;
    for (String file : files == null ? new String[0] : files) {
      if (file.startsWith("log_")) {
        String range = file.substring(file.startsWith("log_inprogress_") ? 15 : 4);
        first = Math.min(first, Long.parseLong(range.split("-")[0]));
      }
    }
    return first;
  }
}
