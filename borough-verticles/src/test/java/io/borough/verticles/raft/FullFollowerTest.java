package io.borough.verticles.raft;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.borough.error.ErrorCode;
import io.borough.error.UnavailableException;
import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.error.Failures;
import io.borough.impl.message.RaftMessages.DiskFull;
import io.borough.impl.message.RaftMessages.FullReplica;
import io.borough.options.RaftOptions;
import io.borough.testing.LongTest;
import io.borough.testing.NodeTest;
import io.borough.testing.WatchedVertx;
import io.borough.verticles.FakeBus;
import io.borough.verticles.kit.DiskUse;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A leader with free space on its disk, and a follower whose disk is full. */
@NodeTest
class FullFollowerTest {
  private static final UUID GROUP = UUID.fromString("6a1f1c1e-93f5-4c0e-8b1d-0c8f6b7a0010");
  private static final Duration PATIENCE = Duration.ofSeconds(40);
  private static final Duration REPORT_LIFE = Duration.ofSeconds(3); // so long a leader believes that a disk is full
  private static final int MIB = 1 << 20;

  @TempDir
  Path folder;

  /**
   * Writes until a full follower has got none of so many writes in a row. The leader learns of the full disk within a
   * second or two. After a stall it has forgotten it, or refuses writes until it has heard the other follower.
   */
  private static void awaitHeldBack(TestNode leader, TestNode other, TestNode full, int writes) {
    await().atMost(PATIENCE).ignoreExceptionsMatching(failure -> Failures.of(failure).code() == ErrorCode.DISK_FULL)
        .until(() -> {
          long before = full.state().appliedIndex();
          for (int i = 0; i < writes; i++) {
            await(leader.put("k" + i, "v"));
          }
          await().until(() -> other.state().appliedIndex() >= leader.state().commitIndex());
          return full.state().appliedIndex() == before && full.state().commitIndex() < leader.state().commitIndex();
        });
  }

  /** Otherwise the follower's log would grow until its disk refuses a write, while the other replicas continue. */
  @Test
  void aFollowerWithAFullDiskGetsNoEntriesUntilItHasFreeSpace() {
    Vertx vertx = new WatchedVertx().get();
    FakeBus bus = new FakeBus(vertx);
    TestNode a = new TestNode(vertx, bus, "a", folder.resolve("a"), TestNode.options()).start();
    TestNode b = new TestNode(vertx, bus, "b", folder.resolve("b"), TestNode.options()).start();
    TestNode c = new TestNode(vertx, bus, "c", folder.resolve("c"), TestNode.options()).wanting(1L << 60).start();
    try {
      a.open(GROUP, a);
      await().atMost(PATIENCE).until(a::leads);
      a.grow(GROUP, b, c);
      awaitHeldBack(a, b, c, 21);
      c.stop();
      c.wanting(0).start();
      c.open(GROUP);
      bus.skip(REPORT_LIFE);
      await().atMost(PATIENCE).untilAsserted(() -> assertThat(c.getLocal("k19")).isEqualTo("v"));
    } finally {
      TestNode.stopAll(List.of(a, b, c));
      await(vertx.close());
    }
  }

  /** The majority then needs the follower with the full disk: the shard keeps a leader and serves reads. */
  @Test
  @LongTest
  void aFullFollowerAndADeadOneLeaveAShardThatIsLed() {
    Vertx vertx = new WatchedVertx().get();
    FakeBus bus = new FakeBus(vertx);
    TestNode a = new TestNode(vertx, bus, "a", folder.resolve("a"), TestNode.options()).start();
    TestNode b = new TestNode(vertx, bus, "b", folder.resolve("b"), TestNode.options()).wanting(1L << 60).start();
    TestNode c = new TestNode(vertx, bus, "c", folder.resolve("c"), TestNode.options()).start();
    try {
      a.open(GROUP, a);
      await().atMost(PATIENCE).until(a::leads);
      a.grow(GROUP, c, b);
      await().atMost(PATIENCE).until(() -> { // the leader sends no entries to the full follower
        long before = b.state().appliedIndex();
        await(a.put("k", "v"));
        await().until(() -> c.state().appliedIndex() >= a.state().commitIndex());
        return b.state().appliedIndex() == before;
      });
      c.stop();
      a.stop();
      a.start();
      a.open(GROUP);
      await().atMost(PATIENCE).until(a::leads);
      assertThat(a.get("k")).isEqualTo("v");
      await().atMost(PATIENCE).untilAsserted(() -> assertThatThrownBy(() -> await(a.put("k", "w")))
          .isInstanceOfSatisfying(UnavailableException.class,
              e -> assertThat(e.code()).isEqualTo(ErrorCode.DISK_FULL)));
    } finally {
      TestNode.stopAll(List.of(a, b, c));
      await(vertx.close());
    }
  }

  /** Entries that no majority can log would fill the last free space of the disks. */
  @Test
  void aLeaderRefusesWritesThatNoMajorityCanLogAndTakesThemAgain() {
    Vertx vertx = new WatchedVertx().get();
    FakeBus bus = new FakeBus(vertx);
    TestNode a = new TestNode(vertx, bus, "a", folder.resolve("a"), TestNode.options()).start();
    TestNode b = new TestNode(vertx, bus, "b", folder.resolve("b"), TestNode.options()).wanting(1L << 60).start();
    try {
      a.open(GROUP, a);
      await().atMost(PATIENCE).until(a::leads);
      b.open(GROUP);
      a.change(List.of(a), List.of(a, b));
      await().atMost(PATIENCE).untilAsserted(() -> assertThatThrownBy(() -> await(a.put("k", "v")))
          .isInstanceOfSatisfying(UnavailableException.class,
              e -> assertThat(e.code()).isEqualTo(ErrorCode.DISK_FULL)));
      await(a.write(Command.of(TestNode.PARTITION, new Mutation.Drop()), PATIENCE.toMillis())); // a removal is accepted
      b.stop();
      b.wanting(0).start();
      b.open(GROUP);
      bus.skip(REPORT_LIFE);
      await().atMost(PATIENCE).ignoreExceptions().until(() -> await((a.leads() ? a : b).put("k", "w")) != null);
    } finally {
      TestNode.stopAll(List.of(a, b));
      await(vertx.close());
    }
  }

  /** The follower would stop when its log cannot grow, and the shard would serve no reads either. */
  @Test
  void aRemovalIsRefusedWhenAFollowerThatItNeedsHasNoSpaceToLogIt() {
    Vertx vertx = new WatchedVertx().get();
    FakeBus bus = new FakeBus(vertx, () -> 0); // so that no report grows old
    TestNode a = new TestNode(vertx, bus, "a", folder.resolve("a"), TestNode.options()).start();
    TestNode b = new TestNode(vertx, bus, "b", folder.resolve("b"), TestNode.options()).start();
    Command drop = Command.of(TestNode.PARTITION, new Mutation.Drop());
    List<FullReplica> replicas = List.of(new FullReplica(GROUP, 0, 0));
    try {
      a.open(GROUP, a);
      await().atMost(PATIENCE).until(a::leads);
      a.grow(GROUP, b);
      b.tell(a, new DiskFull(MIB, replicas));
      assertThatThrownBy(() -> await(a.write(drop, PATIENCE.toMillis())))
          .isInstanceOfSatisfying(UnavailableException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.DISK_FULL));
      b.tell(a, new DiskFull(2 * MIB, replicas));
      await(a.write(drop, PATIENCE.toMillis()));
    } finally {
      TestNode.stopAll(List.of(a, b));
      await(vertx.close());
    }
  }

  /** If it never received entries again, the follower would keep the removed data that fills its disk. */
  @Test
  void aFollowerWithAFullDiskGetsTheRemovalsThatFreeSpace() {
    Vertx vertx = new WatchedVertx().get();
    FakeBus bus = new FakeBus(vertx);
    RaftOptions options = TestNode.options().setSegmentBytes(MIB).setReclaimMs(100);
    TestNode a = new TestNode(vertx, bus, "a", folder.resolve("a"), options).start();
    TestNode b = new TestNode(vertx, bus, "b", folder.resolve("b"), options).start();
    TestNode c = new TestNode(vertx, bus, "c", folder.resolve("c"), options).start();
    try {
      a.open(GROUP, a);
      await().atMost(PATIENCE).until(a::leads);
      a.grow(GROUP, b, c);
      byte[] noise = new byte[MIB / 8];
      for (int i = 0; i < 64; i++) {
        new Random(i).nextBytes(noise);
        await(a.write(Command.of(TestNode.PARTITION, new Mutation.Put(Buffer.buffer("k" + i), Buffer.buffer(noise))),
            PATIENCE.toMillis()));
      }
      await().atMost(PATIENCE).until(() -> c.state().appliedIndex() >= a.state().commitIndex());
      int port = c.row().raftPort();
      c.stop();
      c.wanting(1L << 60).start(port);
      c.open(GROUP);
      await().atMost(PATIENCE).until(() -> c.state().leader() != null);
      awaitHeldBack(a, b, c, 1);
      await(a.write(Command.of(TestNode.PARTITION, new Mutation.Drop()), PATIENCE.toMillis()));
      for (String name : List.of("a", "b", "c")) {
        await().atMost(PATIENCE).untilAsserted(() ->
            assertThat(DiskUse.bytes(folder.resolve(name))).as(name).isLessThan(4 * MIB));
      }
    } finally {
      TestNode.stopAll(List.of(a, b, c));
      await(vertx.close());
    }
  }
}
