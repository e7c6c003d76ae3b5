package io.borough.verticles.offline;

import static io.borough.testing.Ids.nodeId;
import static io.borough.testing.Ids.nodeIds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.impl.topology.Arc;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.Life;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import io.borough.impl.topology.ShardMove;
import io.borough.impl.topology.Tombstone;
import io.borough.info.NodeState;
import io.borough.testing.UnitTest;
import io.borough.verticles.raft.offline.StoppedGroup;
import io.borough.verticles.ring.StoppedFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which shards a recovery takes, and which ring it leaves. */
@UnitTest
class RecoveryPlanTest {
  private static final ShardId SHARD = ShardId.of(1);
  private static final ShardId CHILD = ShardId.of(2);
  private static final RingSplit SPLIT =
      new RingSplit(12, SHARD, 1L << 63, CHILD, new UUID(7, CHILD.number()), RingSplit.State.OPEN, "");
  private static final Arc WHOLE = new Arc(0, -1, 1, List.of(), List.of());
  private static final Arc LOWER = new Arc(0, Long.MAX_VALUE, 13, List.of(), List.of());

  private final Ring ring = new Ring("borough", "c", 10,
      Stream.of("a", "b", "c").map(RecoveryPlanTest::node).toList(),
      List.of(row(ShardId.SYSTEM, "a", "b", "c"), row(SHARD, "a", "b", "c")), List.of());
  private final List<RecoveryPlan.Copy> copies = new ArrayList<>();
  private final Map<NodeId, Life> lives = new HashMap<>();
  private StoppedFolder folder;

  @BeforeEach
  void begin(@TempDir Path data) throws IOException {
    Files.createFile(data.resolve("node.json"));
    folder = StoppedFolder.open(data); // holds nothing open, since there is no lock
  }

  private static RingNode node(String id) {
    return new RingNode(nodeId(id), "i", "127.0.0.1", 1, 2, 3, -1, "", 1, NodeState.UP);
  }

  private static RingShard row(ShardId shard, String... replicas) {
    return new RingShard(shard, 0, new UUID(7, shard.number()), 1, null, nodeIds(replicas), null);
  }

  /** Gives the folders of nodes, each with a whole copy of the system shard. */
  private void give(String... nodes) {
    for (String node : nodes) {
      lives.put(nodeId(node), Life.NONE);
      copy(ShardId.SYSTEM, node, 5, true);
    }
  }

  private RecoveryPlan.Copy copy(ShardId shard, String node, long lastIndex, boolean isWhole) {
    return copy(shard, node, lastIndex, isWhole, "", null);
  }

  private RecoveryPlan.Copy copy(ShardId shard, String node, long lastIndex, boolean isWhole, String prefix, Arc arc) {
    UUID group = new UUID(7, shard.number());
    RecoveryPlan.Copy copy = new RecoveryPlan.Copy(folder, nodeId(node), new Verification.Replica(shard, group,
        folder.shards().resolve(prefix + group), node, new StoppedGroup.Vote(1, ""),
        new StoppedGroup.Log(1, 0, 1, lastIndex, lastIndex + 1, List.of()), null, arc, List.of(), 0, List.of(),
        isWhole));
    copies.add(copy);
    return copy;
  }

  private RecoveryPlan plan(Ring newest, ShardId... wanted) {
    return RecoveryPlan.of(newest, copies, lives, List.of(wanted));
  }

  @Test
  void aMajorityOfWholeCopiesNeedsNoRecovery() {
    give("a", "b", "c");
    copy(SHARD, "a", 9, true);
    copy(SHARD, "b", 9, true);
    copy(SHARD, "c", 4, false);
    assertThat(plan(ring).chosen()).isEmpty();
  }

  @Test
  void damagedCopiesAreNoMajority() {
    give("a", "b", "c");
    copy(SHARD, "a", 4, false);
    copy(SHARD, "b", 6, false);
    RecoveryPlan.Copy whole = copy(SHARD, "c", 9, true);
    assertThat(plan(ring).chosen()).hasSize(2).startsWith(whole);
    assertThat(plan(ring, SHARD).chosen()).hasSize(2).startsWith(whole);
  }

  @Test
  void foldersThatHaveLostTheirCopyAreNoMajority() {
    give("a", "b", "c");
    RecoveryPlan.Copy last = copy(SHARD, "c", 9, true);
    assertThat(plan(ring).chosen()).contains(last);
  }

  /** The group may have four voters by now, or have left out the third. */
  @Test
  void aMajorityBeforeAMoveIsNoneDuringIt() {
    give("a", "b");
    RecoveryPlan.Copy newest = copy(SHARD, "a", 9, true);
    copy(SHARD, "b", 8, true);
    Ring moving = ring.withNode(node("d"))
        .withShard(ring.shard(SHARD).withMove(new ShardMove(nodeId("d"), nodeId("c"))));
    assertThat(plan(moving).chosen()).contains(newest);
  }

  /** The system shard's copy was behind: by its ring, the shard would be looked for where it was deleted. */
  @Test
  void theRecoveredRingIsTheNewestOneThoughTheSystemShardHasAnOlder() {
    give("a");
    Ring joined = ring.withNode(node("d"));
    Ring newest = joined.withFeatureLevel(FeatureLevel.NEWEST, joined.nodes())
        .withShard(row(SHARD, "b", "c", "d"), new Tombstone(SHARD, new UUID(7, 1), nodeId("a"), 2));

    for (Ring recovered : List.of(recovered(newest, ring), recovered(ring, newest))) {
      assertThat(recovered.shard(SHARD)).isEqualTo(newest.shard(SHARD));
      assertThat(recovered.nodes()).isEqualTo(newest.nodes());
      assertThat(recovered.featureLevel()).isEqualTo(FeatureLevel.NEWEST);
      assertThat(recovered.tombstones()).containsAll(newest.tombstones()).hasSize(3);
      assertThat(recovered.shard(ShardId.SYSTEM).replicas()).containsExactly(nodeId("a"));
      assertThat(recovered.epoch()).isGreaterThan(newest.epoch() + Recovery.LEAP);
    }
  }

  @Test
  void aSystemShardWhoseLogIsDamagedBeforeItsFirstRingGetsThatOfTheFolders() {
    give("a");
    assertThat(recovered(ring, null).shard(SHARD)).isEqualTo(ring.shard(SHARD));
  }

  /** With the life of an older ring, an outdated folder of the absent node would start. */
  @Test
  void anAbsentNodeKeepsItsLastLifeAndAGivenOneLosesIt() {
    give("a");
    Life last = new Life(4, 17);
    Ring stored =
        ring.withFeatureLevel(FeatureLevel.NEWEST, ring.nodes().stream().map(node -> node.withLife(last)).toList());
    assertThat(recovered(ring, stored).nodes()).extracting(RingNode::life).containsExactly(Life.NONE, last, last);
  }

  private Ring splitting() {
    return ring.withFeatureLevel(FeatureLevel.NEWEST, ring.nodes()).withSplit(SPLIT);
  }

  private Ring grown() {
    return splitting().withSplit(SPLIT.ended(""));
  }

  /** Returns the ring after the recovery of every shard that the plan has chosen. */
  private static Ring recovered(RecoveryPlan plan, Ring stored) {
    return Recovery.recovered(plan, stored, plan.chosen().stream().map(copy -> new RingShard(copy.replica().shard(),
        plan.ring().shard(copy.replica().shard()).arcStart(), UUID.randomUUID(), 2, copy.nodeId(),
        List.of(copy.nodeId()), null)).toList());
  }

  @Test
  void aRingThatLacksAChildIsRefused() {
    give("a");
    copy(SHARD, "a", 9, true, "", LOWER);

    assertThatThrownBy(() -> plan(ring)).hasMessageContaining("of epoch 10, lacks the new shard");
  }

  /** In the second ring the system shard's copy has the commit, which the node had not learnt yet. */
  @Test
  void aSplitOnWhoseCommitNoCopyHasActedIsAbandoned() {
    give("a");
    RecoveryPlan.Copy parent = copy(SHARD, "a", 9, true, "", WHOLE);
    copy(CHILD, "a", 8, true, ".seed-12-", WHOLE);
    RecoveryPlan plan = plan(splitting());

    assertThat(plan.chosen()).hasSize(2).startsWith(parent);
    for (Ring stored : List.of(splitting(), grown())) {
      assertThat(recovered(plan, stored)).returns(null, recovered -> recovered.shard(CHILD))
          .returns(RingSplit.State.ABANDONED, recovered -> recovered.split().state());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anOpenSplitIsCommittedWhenTheParentHasTrimmedOrTheChildIsPublished(boolean hasTrimmed) {
    give("a");
    RecoveryPlan.Copy parent = copy(SHARD, "a", 9, true, "", hasTrimmed ? LOWER : WHOLE);
    RecoveryPlan.Copy child = copy(CHILD, "a", 8, true, hasTrimmed ? ".seed-12-" : "", WHOLE);
    RecoveryPlan plan = plan(splitting());

    assertThat(plan.chosen()).hasSize(3).startsWith(child, parent);
    for (Ring stored : List.of(splitting(), splitting().withRedundancy(1), grown())) {
      assertThat(recovered(plan, stored)).returns(nodeIds("a"), recovered -> recovered.shard(CHILD).replicas())
          .returns(RingSplit.State.COMMITTED, recovered -> recovered.split().state());
    }
  }

  @Test
  void aChildWithoutACopyIsMadeOfItsParentsUnlessThatIsTrimmed() {
    give("a", "b");
    RecoveryPlan.Copy trimmed = copy(SHARD, "a", 9, true, "", LOWER);
    assertThat(plan(grown()).chosen()).hasSize(2).startsWith(trimmed);

    RecoveryPlan.Copy older = copy(SHARD, "b", 4, true, "", WHOLE);
    assertThat(plan(grown()).chosen()).map(RecoveryPlan.Copy::replica).hasSize(2).startsWith(older.replica().as(CHILD));
  }

  private Ring recovered(Ring inFolders, Ring stored) {
    RingShard system = new RingShard(ShardId.SYSTEM, 0, new UUID(8, 0), 2, nodeId("a"), nodeIds("a"), null);
    return Recovery.recovered(plan(inFolders), stored, List.of(system));
  }
}
