package io.borough.verticles.ring;

import static io.borough.testing.Ids.nodeId;
import static io.borough.testing.Ids.nodeIdSet;
import static io.borough.testing.Ids.nodeIds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.message.RingMessages.JoinRequest;
import io.borough.impl.message.RingMessages.MoveCompleted;
import io.borough.impl.message.RingMessages.ReplicaLost;
import io.borough.impl.topology.ClusterIds;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.FormerKeys;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.ShardId;
import io.borough.impl.topology.ShardMove;
import io.borough.impl.topology.Tombstone;
import io.borough.info.NodeState;
import io.borough.testing.UnitTest;
import io.borough.verticles.planner.FailedTarget;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

@UnitTest
class RingTransitionsTest {
  private static final ShardId SHARD = ShardId.of(1);
  private static final RingNode B = new RingNode(nodeId("n2"), "i2", "127.0.0.1", 4, 5, 6, -1, "", 1, NodeState.UP);

  private final Ring one = DataFolderTest.ring("c1", 1);
  private final Ring two = one.withNode(B);
  private final Ring moving = two.withShard(two.shard(SHARD).withMove(new ShardMove(nodeId("n2"), null)));

  private static void assertFails(ThrowingCallable call, ErrorCode code) {
    assertThatThrownBy(call).isInstanceOfSatisfying(BoroughException.class,
        failure -> assertThat(failure.code()).isEqualTo(code));
  }

  private static void assertReportFails(Ring ring, MoveCompleted report, ErrorCode code) {
    assertFails(() -> RingTransitions.reported(ring, report), code);
  }

  /** A node that has not saved the cluster's id could forget that it is a member, with replicas on it. */
  @Test
  void aNodeIsJoiningUntilItSaysTheClustersId() {
    Ring joining = RingTransitions.joined(one, new JoinRequest(B, ""));
    assertThat(joining.node(nodeId("n2")).state()).isEqualTo(NodeState.JOINING);
    assertThat(joining.epoch()).isEqualTo(2);
    Ring up = RingTransitions.joined(joining, new JoinRequest(B, "c1"));
    assertThat(up.node(nodeId("n2"))).isEqualTo(B);
    assertThat(RingTransitions.joined(up, new JoinRequest(B, "c1"))).isSameAs(up);
  }

  @Test
  void aNodeThatComesBackElsewhereIsUpThere() {
    Ring down = RingTransitions.down(two, nodeIds("n2"));
    assertThat(down.node(nodeId("n2")).state()).isEqualTo(NodeState.DOWN);
    RingNode moved = new RingNode(nodeId("n2"), "i2", "127.0.0.1", 40, 50, 60, 70, "", 1, NodeState.JOINING);
    Ring back = RingTransitions.joined(down, new JoinRequest(moved, "c1"));
    assertThat(back.node(nodeId("n2"))).isEqualTo(moved.withState(NodeState.UP));
  }

  /** A drain that a restart ended would leave the node half emptied. */
  @Test
  void aDrainingNodeStaysSo() {
    Ring draining = two.withNode(B.withState(NodeState.DRAINING));
    assertThat(RingTransitions.joined(draining, new JoinRequest(B, "c1"))).isSameAs(draining);
    assertThat(RingTransitions.down(draining, nodeIds("n2"))).isSameAs(draining);
  }

  @Test
  void strangersAreRefused() {
    RingNode wiped = new RingNode(nodeId("n2"), "i9", "127.0.0.1", 4, 5, 6, -1, "", 1, NodeState.UP);
    assertFails(() -> RingTransitions.joined(one, new JoinRequest(B, "c9")), ErrorCode.WRONG_CLUSTER);
    assertFails(() -> RingTransitions.joined(two, new JoinRequest(wiped, "c1")), ErrorCode.WRONG_CLUSTER);
    Ring left = two.withNode(B.withState(NodeState.LEFT));
    assertFails(() -> RingTransitions.joined(left, new JoinRequest(B, "c1")), ErrorCode.NODE_LEFT);
  }

  /** A node that is down returns with what it could read; only one that has left does not count. */
  @Test
  void theFeatureLevelRisesByOneStepWhenEveryNodeReadsTheNext() {
    Map<NodeId, Integer> both = Map.of(nodeId("n1"), 3, nodeId("n2"), 2);
    assertThat(RingTransitions.raised(two, Map.of(nodeId("n1"), 3), false)).as("n2 does not say").isSameAs(two);
    assertThat(RingTransitions.raised(two, Map.of(nodeId("n1"), 3, nodeId("n2"), 0), false)).isSameAs(two);
    Ring raised = RingTransitions.raised(two, both, false);
    assertThat(raised.featureLevel()).isEqualTo(1);
    assertThat(raised.epoch()).isEqualTo(two.epoch() + 1);
    assertThat(raised.nodes()).extracting(RingNode::featureLevel).containsExactly(3, 2);
    Ring down = RingTransitions.down(raised, nodeIds("n2"));
    Ring again = RingTransitions.raised(down, Map.of(nodeId("n1"), 3), false);
    assertThat(again.featureLevel()).as("by the row of a node that is down").isEqualTo(2);
    assertThat(RingTransitions.raised(again, both, false)).as("n2 reads no more").isSameAs(again);
    assertThat(RingTransitions.raised(raised, Map.of(nodeId("n1"), 3, nodeId("n2"), 1), false))
        .as("n2 has gone back to a version of level 1").isSameAs(raised);
    Ring left = again.withNode(again.node(nodeId("n2")).withState(NodeState.LEFT));
    assertThat(RingTransitions.raised(left, both, false).featureLevel()).isEqualTo(3);
  }

  @Test
  void aRecoveredClusterWithoutATargetRisesToKeysByName() {
    RingNode node = new RingNode(nodeId("n"), "i", "h", 1, 2, 3, 4, "", 1, NodeState.UP, 14);
    Ring recovered = Ring.founded("c", ClusterIds.of(new UUID(1, 2), 13), node, new UUID(3, 4), 1, UUID::randomUUID)
        .withEpoch(Ring.EPOCH_LEAP);
    Map<NodeId, Integer> levels = Map.of(nodeId("n"), 15);

    assertThat(RingTransitions.raised(recovered, levels, false)).returns(false, FormerKeys::areGiven);
    assertThat(RingTransitions.raised(recovered, levels, true)).returns(true, FormerKeys::areGiven);
  }

  @Test
  void aNodeThatCannotReadTheFeatureLevelMayNotJoin() {
    Ring ring = RingTransitions.raised(one, Map.of(nodeId("n1"), 1), false);
    assertFails(() -> RingTransitions.joined(ring, new JoinRequest(B, "")), ErrorCode.FORMAT_TOO_NEW);
    assertFails(() -> RingTransitions.joined(ring, new JoinRequest(B, "c1")), ErrorCode.FORMAT_TOO_NEW);
    RingNode later = B.withFeatureLevel(2);
    assertThat(RingTransitions.joined(ring, new JoinRequest(later, "c1")).node(nodeId("n2"))).isEqualTo(later);
  }

  @Test
  void aMoveEndsWhenTheGroupIsAsItWanted() {
    MoveCompleted report = new MoveCompleted(SHARD, 2, nodeIds("n2", "n1"), false);
    Ring done = RingTransitions.reported(moving, report);
    assertThat(done.shard(SHARD).replicas()).containsExactly(nodeId("n1"), nodeId("n2")); // the preferred leader stays
    assertThat(done.shard(SHARD).move()).isNull();
    assertThat(done.shard(SHARD).epoch()).isEqualTo(3);
    assertThat(RingTransitions.reported(done, report)).isSameAs(done); // said again, since the answer was lost
  }

  /** A leader that was deposed long ago must not turn a row back. */
  @Test
  void aReportOfAnotherEpochChangesNothing() {
    assertReportFails(moving, new MoveCompleted(SHARD, 1, nodeIds("n1", "n2"), false), ErrorCode.STALE_EPOCH);
    assertReportFails(moving, new MoveCompleted(SHARD, 2, nodeIds("n1"), false), ErrorCode.STALE_EPOCH);
    assertReportFails(moving, new MoveCompleted(SHARD, 2, nodeIds("n1", "n3"), false), ErrorCode.STALE_EPOCH);
    assertReportFails(moving, new MoveCompleted(ShardId.of(7), 2, nodeIds("n1"), false), ErrorCode.NOT_FOUND);
  }

  /** Otherwise a target that died before it was added would keep its shard from growing for ever. */
  @Test
  void aMoveToANodeThatIsDownIsGivenUpOnlyWhileTheGroupIsAsBefore() {
    Ring down = RingTransitions.down(moving, nodeIds("n2"));
    Ring given = RingTransitions.reported(down, new MoveCompleted(SHARD, 2, nodeIds("n1"), false));
    assertThat(given.shard(SHARD).move()).isNull();
    assertThat(given.shard(SHARD).replicas()).containsExactly(nodeId("n1"));
    assertThat(RingTransitions.reported(down, new MoveCompleted(SHARD, 2, nodeIds("n1", "n2"), false)).shard(SHARD)
        .replicas())
        .containsExactly(nodeId("n1"), nodeId("n2"));
  }

  /** Its disk is full, for example: it is UP and answers, and would keep the shard from growing for ever. */
  @Test
  void aMoveToANodeThatCannotTakeItIsGivenUpOnlyWhileTheGroupIsAsBefore() {
    Ring given = RingTransitions.reported(moving, new MoveCompleted(SHARD, 2, nodeIds("n1"), true));
    assertThat(given.shard(SHARD).move()).isNull();
    assertThat(given.shard(SHARD).replicas()).containsExactly(nodeId("n1"));
    assertReportFails(moving, new MoveCompleted(SHARD, 2, nodeIds("n1", "n3"), true), ErrorCode.STALE_EPOCH);
    Ring done = RingTransitions.reported(moving, new MoveCompleted(SHARD, 2, nodeIds("n1", "n2"), true));
    assertThat(done.shard(SHARD).replicas()).containsExactly(nodeId("n1"), nodeId("n2"));
  }

  /** A dead node is removed before another one is added, which may then be lost, too. */
  @Test
  void aMoveThatHasRemovedADeadNodeEndsWithoutTheLostNewOne() {
    RingShard row = moving.shard(SHARD).withReplicas(nodeIds("n1", "n3"));
    Ring replacing = moving.withShard(row.withMove(new ShardMove(nodeId("n2"), nodeId("n3"))));
    long epoch = replacing.shard(SHARD).epoch();
    assertReportFails(replacing, new MoveCompleted(SHARD, epoch, nodeIds("n1"), false), ErrorCode.STALE_EPOCH);
    Ring ended = RingTransitions.reported(replacing, new MoveCompleted(SHARD, epoch, nodeIds("n1"), true));
    assertThat(ended.shard(SHARD).replicas()).containsExactly(nodeId("n1"));
    assertThat(ended.shard(SHARD).move()).isNull();
    assertThat(ended.tombstones()).anyMatch(tombstone -> tombstone.nodeId().equals(nodeId("n3")));
  }

  /** What the target has copied may be damaged: every later move to it would meet the same folder, and fail. */
  @Test
  void theTargetOfAMoveThatIsGivenUpGetsATombstone() {
    Ring ring = moving.withFeatureLevel(FeatureLevel.NEWEST, moving.nodes());
    Tombstone target = new Tombstone(SHARD, ring.shard(SHARD).groupId(), nodeId("n2"), 3);
    assertThat(RingTransitions.reported(ring, new MoveCompleted(SHARD, 2, nodeIds("n1"), true)).tombstones())
        .containsExactly(target);
    Ring down = RingTransitions.down(ring, nodeIds("n2"));
    assertThat(RingTransitions.reported(down, new MoveCompleted(SHARD, 2, nodeIds("n1"), false)).tombstones())
        .containsExactly(target);

    Ring replacing = ring.withShard(
        ring.shard(SHARD).withReplicas(nodeIds("n1", "n3")).withMove(new ShardMove(nodeId("n2"), nodeId("n3"))));
    MoveCompleted removed = new MoveCompleted(SHARD, replacing.shard(SHARD).epoch(), nodeIds("n1"), true);
    assertThat(RingTransitions.reported(replacing, removed).tombstones()).extracting(Tombstone::nodeId)
        .containsExactlyInAnyOrder(nodeId("n2"), nodeId("n3"));
  }

  @Test
  void aTargetThatBecameAVoterAfterAllEndsTheMoveToAnotherNode() {
    Ring ring = moving.withNode(node("n3"));
    ring = ring.withTombstones(List.of(new Tombstone(SHARD, ring.shard(SHARD).groupId(), nodeId("n3"), 1)));
    Ring taken = RingTransitions.reported(ring, new MoveCompleted(SHARD, 2, nodeIds("n1", "n3"), false));
    assertThat(taken.shard(SHARD).replicas()).containsExactly(nodeId("n1"), nodeId("n3"));
    assertThat(taken.shard(SHARD).move()).isNull();
    assertThat(taken.tombstones()).extracting(Tombstone::nodeId).containsExactly(nodeId("n2"));
  }

  @Test
  void aTargetThatBecameAVoterAfterAllLosesItsTombstone() {
    RingShard row = two.shard(SHARD);
    Tombstone other = new Tombstone(ShardId.SYSTEM, new UUID(1, 1), nodeId("n2"), 1);
    Ring givenUp = two.withTombstones(List.of(new Tombstone(SHARD, row.groupId(), nodeId("n2"), row.epoch()), other));
    Ring taken = RingTransitions.reported(givenUp, new MoveCompleted(SHARD, row.epoch(), nodeIds("n1", "n2"), false));
    assertThat(taken.shard(SHARD).replicas()).containsExactly(nodeId("n1"), nodeId("n2"));
    assertThat(taken.tombstones()).containsExactly(other);
  }

  /** A node that was only slow may be the only one that can take the replicas of a node that leaves. */
  @Test
  void aFailedTargetIsRememberedForAWhile() {
    FailedTargets failed = new FailedTargets();
    long minute = 60_000_000_000L;
    failed.note(moving, new MoveCompleted(SHARD, 1, nodeIds("n1"), true), 0); // of another epoch
    failed.note(moving, new MoveCompleted(SHARD, 2, nodeIds("n1", "n2"), false), 0);
    failed.note(null, new MoveCompleted(SHARD, 2, nodeIds("n1"), true), 0);
    assertThat(failed.at(0)).isEmpty();
    failed.note(moving, new MoveCompleted(SHARD, 2, nodeIds("n1"), true), minute);
    assertThat(failed.at(minute + minute / 10)).containsExactly(new FailedTarget(SHARD, nodeId("n2")));
    assertThat(failed.at(minute + minute / 6)).isEmpty();
  }

  @Test
  void aTargetThatKeepsFailingIsLeftAloneTwiceAsLongEachTimeUpToTenMinutes() {
    FailedTargets failed = new FailedTargets();
    long second = 1_000_000_000L;
    long now = 0;
    for (long seconds : new long[] {10, 20, 40, 80, 160, 320, 600, 600}) {
      failed.note(moving, new MoveCompleted(SHARD, 2, nodeIds("n1"), true), now);
      failed.note(moving, new MoveCompleted(SHARD, 2, nodeIds("n1"), true), now); // the report was sent again
      assertThat(failed.at(now + (seconds - 1) * second)).hasSize(1);
      assertThat(failed.at(now + seconds * second)).isEmpty();
      now += (seconds + 60) * second;
    }
    now += 3_600 * second;
    assertThat(failed.at(now)).isEmpty();
    failed.note(moving, new MoveCompleted(SHARD, 2, nodeIds("n1"), true), now);
    assertThat(failed.at(now + 10 * second)).as("after an hour without a failure").isEmpty();
  }

  /** The group is what really is: a change that was given up may have come through after all. */
  @Test
  void aReplicaThatTheRowDoesNotHaveIsTakenOver() {
    assertThat(RingTransitions.reported(two, new MoveCompleted(SHARD, 1, nodeIds("n1", "n2"), false)).shard(SHARD)
        .replicas())
        .containsExactly(nodeId("n1"), nodeId("n2"));
    assertReportFails(two, new MoveCompleted(SHARD, 1, nodeIds("n1", "n9"), false), ErrorCode.STALE_EPOCH);
    assertReportFails(two, new MoveCompleted(SHARD, 1, nodeIds("n2"), false), ErrorCode.STALE_EPOCH);
  }

  /** With fewer of the replicas it may be an old copy of a folder, for which the real group must not be deleted. */
  @Test
  void everyConfigurationWithHalfOfTheReplicasIsTakenOverWhateverTheMove() {
    List<NodeId> all = nodeIds("n1", "n2", "n3", "n4", "n5", "n6");
    Ring six = two.withNode(node("n3")).withNode(node("n4")).withNode(node("n5")).withNode(node("n6"));
    six = RingTransitions.down(six.withFeatureLevel(FeatureLevel.NEWEST, six.nodes()), nodeIds("n5"));
    for (ShardMove move : Arrays.asList(null, new ShardMove(nodeId("n5"), null), new ShardMove(null, nodeId("n2")),
        new ShardMove(nodeId("n5"), nodeId("n2")))) {
      RingShard row = six.shard(SHARD).withReplicas(all.subList(0, 4)).withMove(move);
      for (int bits = 0; bits < 1 << all.size(); bits++) {
        int chosen = bits;
        List<NodeId> voters = all.stream().filter(each -> (chosen >> all.indexOf(each) & 1) == 1).toList();
        if (!voters.equals(row.replicas())) {
          assertTakenOverWithHalf(six.withShard(row), row, voters);
        }
      }
    }
  }

  private static void assertTakenOverWithHalf(Ring ring, RingShard row, List<NodeId> voters) {
    MoveCompleted report = new MoveCompleted(SHARD, row.epoch(), voters, false);
    if (voters.stream().filter(row.replicas()::contains).count() < 2) {
      assertReportFails(ring, report, ErrorCode.STALE_EPOCH);
      return;
    }
    Ring next = RingTransitions.reported(ring, report);
    assertThat(next.shard(SHARD).replicas()).containsExactlyInAnyOrderElementsOf(voters);
    assertThat(next.shard(SHARD).move()).isNull();
    assertThat(next.tombstones()).as("%s for %s", voters, row).extracting(Tombstone::nodeId)
        .containsExactlyElementsOf(row.replicasDuringMove().stream().filter(each -> !voters.contains(each)).toList());
  }

  @Test
  void aVoterThatHasLeftIsDrainedAgain() {
    Ring left = two.withNode(B.withState(NodeState.LEFT));
    Ring taken = RingTransitions.reported(left, new MoveCompleted(SHARD, 1, nodeIds("n1", "n2"), false));
    assertThat(taken.node(nodeId("n2")).state()).isEqualTo(NodeState.DRAINING);
  }

  @Test
  void onlyNodesThatCountAsThereGoDown() {
    Ring left = two.withNode(B.withState(NodeState.LEFT));
    assertThat(RingTransitions.down(left, nodeIds("n2", "n9"))).isSameAs(left);
  }

  /** The new node takes the old one's place, leader or not, and the old one learns that its folder may go. */
  @Test
  void aMoveLeavesATombstoneForWhomItTookOut() {
    Ring three = two.withNode(node("n3"));
    Ring from = three.withShard(three.shard(SHARD).withMove(new ShardMove(nodeId("n3"), nodeId("n1"))));
    assertReportFails(from, new MoveCompleted(SHARD, 2, nodeIds("n1"), false), ErrorCode.STALE_EPOCH);
    assertReportFails(from, new MoveCompleted(SHARD, 2, nodeIds("n1", "n3"), false), ErrorCode.STALE_EPOCH);
    Ring done = RingTransitions.reported(from, new MoveCompleted(SHARD, 2, nodeIds("n3"), false));
    assertThat(done.shard(SHARD).replicas()).containsExactly(nodeId("n3"));
    assertThat(done.shard(SHARD).founder()).isNull();
    Tombstone tombstone = new Tombstone(SHARD, done.shard(SHARD).groupId(), nodeId("n1"), 3);
    assertThat(done.tombstones()).containsExactly(tombstone);
    Ring deleted = RingTransitions.deleted(done, tombstone);
    assertThat(deleted.tombstones()).isEmpty();
    assertThat(RingTransitions.deleted(deleted, tombstone)).isSameAs(deleted);
  }

  /** The new node is lost after it was added: the row takes over what is, and nothing good is given up for it. */
  @Test
  void aMoveWhoseNewNodeIsLostEndsWithBoth() {
    Ring three = two.withNode(node("n3"));
    Ring moved = three.withShard(three.shard(SHARD).withMove(new ShardMove(nodeId("n3"), nodeId("n1"))));
    Ring from = RingTransitions.down(moved, nodeIds("n3"));
    Ring both = RingTransitions.reported(from, new MoveCompleted(SHARD, 2, nodeIds("n1", "n3"), false));
    assertThat(both.shard(SHARD).replicas()).containsExactly(nodeId("n1"), nodeId("n3"));
    assertThat(both.shard(SHARD).move()).isNull();
    assertThat(both.tombstones()).isEmpty();
    assertThat(RingTransitions.reported(from, new MoveCompleted(SHARD, 2, nodeIds("n1"), false)).shard(SHARD).move())
        .isNull();
  }

  @Test
  void aNodeThatLeavesIsDrainedFirst() {
    Ring leaving = RingTransitions.leaving(two, nodeId("n2"));
    assertThat(leaving.node(nodeId("n2")).state()).isEqualTo(NodeState.DRAINING);
    assertThat(RingTransitions.leaving(leaving, nodeId("n2"))).isSameAs(leaving);
    Ring holds = leaving.withShard(leaving.shard(SHARD).withReplicas(nodeIds("n1", "n2")));
    assertThat(RingTransitions.left(holds, Set.of())).isSameAs(holds);
    Ring goes = leaving.withShard(leaving.shard(SHARD).withMove(new ShardMove(null, nodeId("n2"))));
    assertThat(RingTransitions.left(goes, Set.of())).isSameAs(goes);
    Ring buried = leaving.withTombstones(
        List.of(new Tombstone(SHARD, leaving.shard(SHARD).groupId(), nodeId("n2"), 3)));
    assertThat(RingTransitions.left(buried, nodeIdSet("n2"))).isSameAs(buried);
    Ring left = RingTransitions.left(buried, nodeIdSet("n1"));
    assertThat(left.node(nodeId("n2")).state()).isEqualTo(NodeState.LEFT);
    assertThat(left.tombstones()).isEmpty();
    assertThat(RingTransitions.left(left, Set.of())).isSameAs(left);
  }

  /** A cluster whose machines come and go by the hour would in the end have a ring too large to be changed. */
  @Test
  void ofThoseThatLeftTheRingNamesSoMany() {
    Ring ring = one;
    for (int i = 0; i < 2 * RingTransitions.MAX_LEFT; i++) {
      RingNode guest = new RingNode(nodeId("x" + (1_000 + i)), "i", "127.0.0.1", 4, 5, 6, -1, "", 1,
          NodeState.DRAINING);
      ring = RingTransitions.left(ring.withNode(guest), Set.of());
      assertThat(ring.node(guest.nodeId()).state()).isEqualTo(NodeState.LEFT);
    }
    assertThat(ring.nodes()).hasSize(1 + RingTransitions.MAX_LEFT);
  }

  /** Its data would be nowhere. */
  @Test
  void theLastNodeCannotLeave() {
    assertFails(() -> RingTransitions.leaving(one, nodeId("n1")), ErrorCode.INVALID_ARGUMENT);
    assertFails(() -> RingTransitions.leaving(RingTransitions.leaving(two, nodeId("n2")), nodeId("n1")),
        ErrorCode.INVALID_ARGUMENT);
    Ring down = RingTransitions.down(two, nodeIds("n2"));
    assertFails(() -> RingTransitions.leaving(down, nodeId("n1")), ErrorCode.INVALID_ARGUMENT);
    assertFails(() -> RingTransitions.leaving(one, nodeId("n9")), ErrorCode.NOT_FOUND);
  }

  /** What is lost on one disk is on the others; with no others that agree, a broken file may be all that is left. */
  @Test
  void aLostReplicaIsTakenOutWhereTheOthersHaveAMajority() {
    Ring three = two.withNode(node("n3"));
    three = three.withShard(three.shard(SHARD).withReplicas(nodeIds("n1", "n2", "n3")));
    ReplicaLost lost = new ReplicaLost(SHARD, three.shard(SHARD).groupId(), nodeId("n3"));
    Ring moving = RingTransitions.lost(three, lost, nodeIdSet("n1", "n2", "n3"));
    assertThat(moving.shard(SHARD).move()).isEqualTo(new ShardMove(null, nodeId("n3")));
    assertThat(RingTransitions.lost(moving, lost, nodeIdSet("n1", "n2"))).isSameAs(moving);
    Ring whole = three;
    assertFails(() -> RingTransitions.lost(whole, lost, nodeIdSet("n1", "n3")), ErrorCode.NO_QUORUM);
    Ring pair = two.withShard(two.shard(SHARD).withReplicas(nodeIds("n1", "n2")));
    ReplicaLost ofPair = new ReplicaLost(SHARD, pair.shard(SHARD).groupId(), nodeId("n2"));
    assertFails(() -> RingTransitions.lost(pair, ofPair, nodeIdSet("n1", "n2")), ErrorCode.NO_QUORUM);
    ReplicaLost other = new ReplicaLost(SHARD, new UUID(9, 9), nodeId("n2"));
    assertThat(RingTransitions.lost(pair, other, nodeIdSet("n1", "n2"))).isSameAs(pair);
  }

  private static RingNode node(String nodeId) {
    return new RingNode(nodeId(nodeId), "i", "127.0.0.1", 7, 8, 9, -1, "", 1, NodeState.UP);
  }
}
