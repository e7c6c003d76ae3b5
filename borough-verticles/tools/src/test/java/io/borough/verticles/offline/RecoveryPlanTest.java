package io.borough.verticles.offline;

import static io.borough.testing.Ids.nodeId;
import static io.borough.testing.Ids.nodeIds;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.Life;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.impl.topology.RingShard;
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

/** Which shards a recovery takes, and which ring it leaves. */
@UnitTest
class RecoveryPlanTest {
  private static final ShardId SHARD = ShardId.of(1);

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
    RecoveryPlan.Copy copy = new RecoveryPlan.Copy(folder, nodeId(node), new Verification.Replica(shard,
        new UUID(7, shard.number()), node, new StoppedGroup.Vote(1, ""),
        new StoppedGroup.Log(1, 0, 1, lastIndex, lastIndex + 1, List.of()), null, List.of(), 0, List.of(), isWhole));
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

  private Ring recovered(Ring inFolders, Ring stored) {
    RingShard system = new RingShard(ShardId.SYSTEM, 0, new UUID(8, 0), 2, nodeId("a"), nodeIds("a"), null);
    return Recovery.recovered(plan(inFolders), stored, List.of(system));
  }
}
