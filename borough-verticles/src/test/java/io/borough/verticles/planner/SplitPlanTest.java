package io.borough.verticles.planner;

import static io.borough.testing.Ids.nodeId;
import static io.borough.testing.Ids.nodeIds;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.impl.topology.ShardId;
import io.borough.impl.topology.ShardMove;
import io.borough.impl.topology.Tombstone;
import io.borough.info.NodeState;
import io.borough.testing.UnitTest;
import io.borough.verticles.planner.SplitPlan.Step;
import io.borough.verticles.planner.SplitPlan.Wait;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

@UnitTest
class SplitPlanTest {
  private static final int WAIT_SECONDS = 600;

  private final Set<NodeId> live = new HashSet<>();
  private SplitPlan plan = new SplitPlan(64, 1_000L * WAIT_SECONDS);
  private Ring ring;
  private long nowNanos = -5_000_000_000L; // a ticker has no origin

  private RingNode node(int id) {
    live.add(nodeId("n" + id));
    return new RingNode(nodeId("n" + id), "i", "127.0.0.1", id, 0, 0, -1, "", 1, NodeState.UP)
        .withFeatureLevel(FeatureLevel.NEWEST);
  }

  /** Founds a cluster of three nodes that hold everything. */
  private void found(int shards) {
    ring = Ring.founded("borough", "c", node(1), UUID.randomUUID(), shards, UUID::randomUUID).withRedundancy(2);
    ring = ring.withShards(ring.shards().stream().map(row -> row.withReplicas(nodeIds("n1", "n2", "n3"))).toList());
    join(2, 3);
  }

  private void change(Ring next) {
    ring = next;
    plan.observe(ring, nowNanos);
  }

  private void join(int... ids) {
    for (int id : ids) {
      change(ring.withNode(node(id)));
    }
  }

  private void mark(int id, NodeState state) {
    change(ring.withNode(ring.node(nodeId("n" + id)).withState(state)));
  }

  private void abandon() {
    change(SplitRings.begun(ring, ShardId.of(1)));
    change(ring.withSplit(ring.split().ended("n2 has too little free disk")));
  }

  /** Lets time pass, and returns what the split waits for then; null when none is wanted. */
  private Wait after(long seconds) {
    nowNanos += TimeUnit.SECONDS.toNanos(seconds);
    return plan.next(ring, live, nowNanos).map(Step::waitsFor).orElse(null);
  }

  private Step step() {
    return plan.next(ring, live, nowNanos).orElseThrow();
  }

  /** Splits while that waits for nothing, and returns the shards in their order. */
  private List<Integer> splitAll() {
    List<Integer> split = new ArrayList<>();
    while (after(0) == Wait.NOTHING) {
      split.add(step().shard().number());
      change(SplitRings.split(ring, step().shard()));
    }
    return split;
  }

  @Test
  void nodesThatCameTogetherGetTheWidestArcsAfterOneWait() {
    found(3);
    assertThat(after(WAIT_SECONDS)).isNull();
    change(SplitRings.split(ring, ShardId.of(1)));
    join(4, 5, 6, 7, 8);
    assertThat(after(WAIT_SECONDS - 1)).isEqualTo(Wait.TIME);
    assertThat(step().message()).contains("shard 2 for 8 nodes waits 1 s more");
    after(1);
    assertThat(splitAll()).containsExactly(2, 3, 1, 2);
    assertThat(after(0)).isNull();
  }

  @Test
  void nothingIsSplitWhileEveryNodeHoldsEveryShard() {
    found(1);
    assertThat(after(WAIT_SECONDS)).isNull();
    join(4);
    after(WAIT_SECONDS);
    assertThat(splitAll()).containsExactly(1, 1, 2);
  }

  @Test
  void replacingOneNodeAfterAnotherSplitsNothing() {
    found(3);
    for (int id = 4; id <= 6; id++) {
      join(id);
      assertThat(after(WAIT_SECONDS - 1)).isEqualTo(Wait.TIME);
      mark(id - 3, NodeState.DRAINING);
      assertThat(after(WAIT_SECONDS)).isNull();
    }
  }

  @Test
  void aNodeThatReplacesAnotherWhileSplitsAreDueGetsNoShard() {
    found(3);
    join(4);
    after(WAIT_SECONDS);
    join(5);
    assertThat(splitAll()).containsExactly(1);
    assertThat(after(0)).isEqualTo(Wait.TIME);
  }

  @Test
  void splitsEndAtTheBound() {
    for (int bound : new int[] {0, 2, 5}) {
      plan = new SplitPlan(bound, 0);
      found(3);
      join(4, 5, 6);
      assertThat(splitAll()).hasSize(Math.max(0, bound - 3));
      assertThat(after(0)).isEqualTo(Wait.MAX_SHARDS);
    }
  }

  @Test
  void aDueSplitSaysWhatItWaitsFor() {
    found(3);
    join(4);
    assertThat(after(WAIT_SECONDS)).isEqualTo(Wait.NOTHING);
    change(ring.withBackups(ring.backups().want()));
    assertThat(after(0)).isEqualTo(Wait.BACKUP);
    change(ring.withShard(ring.shard(ShardId.of(3)).withMove(new ShardMove(nodeId("n4"), nodeId("n1")))));
    assertThat(after(0)).isEqualTo(Wait.MOVE);
    live.remove(nodeId("n2"));
    assertThat(after(0)).isEqualTo(Wait.NODE);
    assertThat(step().message()).contains("node n2");
    change(SplitRings.begun(ring, ShardId.of(2))); // by an operator
    assertThat(step())
        .isEqualTo(new Step(ShardId.of(2), Wait.END, "Shard 2 is being split, and its upper half becomes shard 4."));
  }

  @Test
  void aDeadNodeIsWaitedForOnlyWhileItHoldsReplicas() {
    found(3);
    join(4, 5);
    live.remove(nodeId("n3"));
    mark(3, NodeState.DOWN);
    assertThat(after(WAIT_SECONDS)).isEqualTo(Wait.NODE);
    change(ring.withShards(ring.shards().stream().map(row -> row.withReplicas(nodeIds("n1", "n2", "n4"))).toList()));
    assertThat(splitAll()).hasSize(1);
  }

  @Test
  void aDeadNodeWithAFormerReplicaOfTheShardIsWaitedForUntilItIsRemoved() {
    found(1);
    join(4, 5);
    live.remove(nodeId("n5"));
    mark(5, NodeState.DOWN);
    after(WAIT_SECONDS);
    ShardId next = step().shard();
    change(ring.withTombstones(List.of(new Tombstone(ShardId.SYSTEM, UUID.randomUUID(), nodeId("n5"), 1))));
    assertThat(after(0)).isEqualTo(Wait.NOTHING);
    change(ring.withTombstones(List.of(new Tombstone(next, ring.shard(next).groupId(), nodeId("n5"), 1))));
    assertThat(after(0)).isEqualTo(Wait.NODE);
    assertThat(step().message()).contains("node n5", "removed");
    change(ring.withoutNode(nodeId("n5")));
    assertThat(splitAll()).startsWith(next.number());
  }

  @Test
  void thePauseAfterAbandonedSplitsDoublesUpToAnHourAndEndsWithACommit() {
    found(1);
    join(4, 5);
    after(WAIT_SECONDS);
    for (int attempt = 0; attempt < 70; attempt++) {
      abandon();
      assertThat(after((long) Math.min(3_600, 10 * Math.pow(2, attempt)) - 1)).isEqualTo(Wait.PAUSE);
      assertThat(step().message()).endsWith("n2 has too little free disk");
      assertThat(plan.warnsOfAbandoned(ring, nowNanos)).isTrue();
      assertThat(after(1)).isEqualTo(Wait.NOTHING);
    }
    change(SplitRings.split(ring, ShardId.of(1)));
    assertThat(plan.warnsOfAbandoned(ring, nowNanos)).isFalse();
    abandon();
    assertThat(after(10)).isEqualTo(Wait.NOTHING);
  }

  /** Shards never merge, so no arc is halved a second time in place of one that cannot be split. */
  @Test
  void aShardThatCannotBeSplitLetsThoseGoFirstThatWouldBeSplitAnyway() {
    found(3);
    join(4, 5, 6);
    after(WAIT_SECONDS);
    abandon();
    abandon();
    assertThat(after(9)).isEqualTo(Wait.PAUSE);
    after(1);
    assertThat(splitAll()).containsExactly(2, 3);
    assertThat(step().message()).contains("shard 1 ", "10 s more", "too little free disk");

    join(7, 8);
    IntStream.range(0, 9).forEach(attempt -> abandon());
    after(WAIT_SECONDS);
    assertThat(splitAll()).containsExactly(2, 3);
    after(3_600);
    assertThat(splitAll()).containsExactly(1);
  }

  @Test
  void aDeadNodeWithAFormerReplicaOfOneShardHoldsUpNoOther() {
    found(3);
    join(4, 5);
    live.remove(nodeId("n5"));
    mark(5, NodeState.DOWN);
    ShardId first = ShardId.of(1);
    change(ring.withTombstones(List.of(new Tombstone(first, ring.shard(first).groupId(), nodeId("n5"), 1))));
    after(WAIT_SECONDS);
    assertThat(splitAll()).containsExactly(2);
  }

  /** The ring keeps its last split for ever, and the operator may never want another one. */
  @Test
  void theWarningOfAnOperatorsAbandonedSplitEndsAndDoesNotReturnWithARestart() {
    found(3);
    assertThat(plan.warnsOfAbandoned(ring, nowNanos)).isFalse();
    abandon();
    after(15 * 60 - 1);
    assertThat(plan.warnsOfAbandoned(ring, nowNanos)).isTrue();
    after(1);
    assertThat(plan.warnsOfAbandoned(ring, nowNanos)).isFalse();
    plan = new SplitPlan(64, 0);
    change(ring);
    assertThat(plan.warnsOfAbandoned(ring, nowNanos)).isFalse();
  }
}
