package io.borough.verticles.placement;

import static io.borough.testing.Ids.nodeId;
import static io.borough.testing.Ids.nodeIdSet;
import static io.borough.testing.Ids.nodeIds;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.message.RaftMessages.GroupState;
import io.borough.impl.message.RaftRole;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.ShardId;
import io.borough.impl.topology.ShardMove;
import io.borough.impl.topology.Tombstone;
import io.borough.info.NodeState;
import io.borough.testing.UnitTest;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** What one node sees of one shard at each point at which it, or another, may have died. */
@UnitTest
class ReconcileActionTest {
  private static final RingNode A = node("a", NodeState.UP);
  private static final RingNode B = node("b", NodeState.UP);
  private static final RingNode C = node("c", NodeState.UP);
  private static final Set<NodeId> ALL = nodeIdSet("a", "b");
  private static final UUID GROUP = new UUID(1, 2);

  private static RingNode node(String id, NodeState state) {
    return new RingNode(nodeId(id), "i", "127.0.0.1", 1, 2, 3, -1, "", 1, state);
  }

  private static Ring ring(RingShard row, RingNode... nodes) {
    RingShard system = new RingShard(ShardId.SYSTEM, 0, new UUID(0, 0), 1, nodeId("a"), nodeIds("a"), null);
    return new Ring("borough", "c", 9, List.of(nodes), List.of(system, row), List.of());
  }

  private static RingShard row(long epoch, ShardMove move, String... replicas) {
    return new RingShard(ShardId.of(1), 0, GROUP, epoch, nodeId("a"), nodeIds(replicas), move);
  }

  private static GroupState state(RaftRole role, boolean ready, boolean committed, String... peers) {
    return new GroupState(ShardId.of(1), GROUP, role, ready, 3, nodeId("a"), nodeIds(peers), committed, 40, 50);
  }

  private static GroupState leader(String... peers) {
    return state(RaftRole.LEADER, true, true, peers);
  }

  private static ReconcileAction step(RingShard row, GroupState state, String own) {
    return ReconcileAction.of(ring(row, A, B), row, state, nodeId(own), ALL);
  }

  /** A row has no founder any more when the founder's replica was removed; its replicas restart all the same. */
  @Test
  void aReplicaOpensItsGroupWhenTheFounderHasGone() {
    RingShard row = row(3, null, "b", "a").withReplicas(nodeIds("b"));
    assertThat(row.founder()).isNull();
    assertThat(step(row, null, "b")).isEqualTo(new ReconcileAction.Open(List.of()));
  }

  /** Without the founder's own start nobody would ever lead the group; a move may be planned before it comes to it. */
  @Test
  void theFounderBeginsTheGroupAlone() {
    assertThat(step(row(1, null, "a"), null, "a")).isEqualTo(new ReconcileAction.Open(List.of(A)));
    assertThat(step(row(2, new ShardMove(nodeId("b"), null), "a"), null, "a"))
        .isEqualTo(new ReconcileAction.Open(List.of(A)));
  }

  /** Two nodes that begin one group are two majorities. */
  @Test
  void everybodyElseBeginsEmpty() {
    assertThat(step(row(2, new ShardMove(nodeId("b"), null), "a"), null, "b"))
        .isEqualTo(new ReconcileAction.Open(List.of()));
    assertThat(step(row(3, null, "a", "b"), null, "b")).isEqualTo(new ReconcileAction.Open(List.of()));
    assertThat(step(row(3, null, "a", "b"), null, "a")).isEqualTo(new ReconcileAction.Open(List.of()));
    assertThat(step(row(4, null, "b"), null, "b")).isEqualTo(new ReconcileAction.Open(List.of()));
  }

  @Test
  void othersShardsAreLeftAlone() {
    assertThat(step(row(1, null, "a"), null, "b")).isEqualTo(ReconcileAction.NONE);
  }

  /** It was opened for a move that was given up. One with a configuration may have voted, and stays for its group. */
  @Test
  void aGroupWithoutAConfigurationIsDiscardedWhereTheRowDoesNotWantIt() {
    RingShard row = row(3, null, "a");
    assertThat(step(row, state(RaftRole.LEARNER, false, false), "b")).isEqualTo(new ReconcileAction.Discard(GROUP));
    assertThat(step(row, state(RaftRole.FOLLOWER, false, true, "a", "b"), "b")).isEqualTo(ReconcileAction.NONE);
    RingShard moving = row(2, new ShardMove(nodeId("b"), null), "a");
    assertThat(step(moving, state(RaftRole.LEARNER, false, false), "b")).isEqualTo(ReconcileAction.NONE);
  }

  /** A leader that is not ready, or a configuration in transition, says nothing that may be built on. */
  @Test
  void onlyAReadyLeaderWithACommittedConfigurationActs() {
    RingShard moving = row(2, new ShardMove(nodeId("b"), null), "a");
    assertThat(step(moving, state(RaftRole.FOLLOWER, false, true, "a"), "a")).isEqualTo(ReconcileAction.NONE);
    assertThat(step(moving, state(RaftRole.LEADER, false, true, "a"), "a")).isEqualTo(ReconcileAction.NONE);
    assertThat(step(moving, state(RaftRole.LEADER, true, false, "a", "b"), "a")).isEqualTo(ReconcileAction.NONE);
  }

  /** A replica that has stopped is opened again, or found to be lost; one that is being taken out is left alone. */
  @Test
  void aReplicaThatHasStoppedIsOpenedAgainUnlessItGoes() {
    GroupState closed = state(RaftRole.CLOSED, false, true, "a", "b");
    assertThat(step(row(2, null, "a", "b"), closed, "b")).isEqualTo(new ReconcileAction.Open(List.of()));
    assertThat(step(row(2, new ShardMove(null, nodeId("b")), "a", "b"), closed, "b")).isEqualTo(ReconcileAction.NONE);
  }

  @Test
  void theLeaderAddsWhomTheRowWants() {
    assertThat(step(row(2, new ShardMove(nodeId("b"), null), "a"), leader("a"), "a"))
        .isEqualTo(new ReconcileAction.Add(B, nodeIds("a"), List.of(A, B)));
  }

  /** The node was added and then the leader died, or its report was lost: the next one sees that and reports. */
  @Test
  void whatIsAddedIsReported() {
    assertThat(step(row(2, new ShardMove(nodeId("b"), null), "a"), leader("b", "a"), "b"))
        .isEqualTo(new ReconcileAction.Report(nodeIds("a", "b")));
  }

  /** A target that went before it was added: given up only when the ring says it is DOWN, and then by the leader. */
  @Test
  void aTargetThatIsGoneIsWaitedForAndThenGivenUp() {
    RingShard moving = row(2, new ShardMove(nodeId("b"), null), "a");
    assertThat(ReconcileAction.of(ring(moving, A, B), moving, leader("a"), nodeId("a"), nodeIdSet("a")))
        .isEqualTo(ReconcileAction.NONE);
    Ring down = ring(moving, A, node("b", NodeState.DOWN));
    assertThat(ReconcileAction.of(down, moving, leader("a"), nodeId("a"), nodeIdSet("a")))
        .isEqualTo(new ReconcileAction.Report(nodeIds("a")));
    assertThat(ReconcileAction.of(down, moving, leader("a", "b"), nodeId("a"), nodeIdSet("a")))
        .isEqualTo(new ReconcileAction.Report(nodeIds("a", "b")));
  }

  /** A change that was given up may come through after all. */
  @Test
  void aReplicaThatTheRowDoesNotHaveIsReported() {
    assertThat(step(row(3, null, "a"), leader("a", "b"), "a")).isEqualTo(new ReconcileAction.Report(nodeIds("a", "b")));
    assertThat(step(row(3, null, "a"), leader("a", "b"), "b")).isEqualTo(new ReconcileAction.Report(nodeIds("a", "b")));
  }

  /** The next move may be planned before that change comes through. No step of this move would ever fit the group. */
  @Test
  void aReplicaThatNeitherTheRowNorItsMoveHasIsReported() {
    assertThat(step(row(2, new ShardMove(nodeId("b"), null), "a"), leader("a", "c"), "a"))
        .isEqualTo(new ReconcileAction.Report(nodeIds("a", "c")));
  }

  @Test
  void aConfigurationThatLacksAReplicaOfTheRowIsReported() {
    assertThat(step(row(3, null, "a", "b"), leader("a"), "a")).isEqualTo(new ReconcileAction.Report(nodeIds("a")));
    assertThat(step(row(2, new ShardMove(nodeId("b"), null), "a", "d"), leader("a", "c"), "a"))
        .isEqualTo(new ReconcileAction.Report(nodeIds("a", "c")));
  }

  /**
   * Each step of a move is seen from what the group is: whoever dies in between, the next leader goes on from there.
   */
  @Test
  void aMoveAddsThenTakesOutThenReports() {
    RingShard moving = row(2, new ShardMove(nodeId("c"), nodeId("b")), "a", "b");
    Ring ring = ring(moving, A, B, C);
    Set<NodeId> live = nodeIdSet("a", "b", "c");
    assertThat(ReconcileAction.of(ring, moving, leader("a", "b"), nodeId("a"), live))
        .isEqualTo(new ReconcileAction.Add(C, nodeIds("a", "b"), List.of(A, B, C)));
    assertThat(ReconcileAction.of(ring, moving, leader("a", "b", "c"), nodeId("a"), live))
        .isEqualTo(new ReconcileAction.Remove(nodeId("b"), nodeIds("a", "b", "c"), List.of(A, C)));
    assertThat(ReconcileAction.of(ring, moving, leader("a", "c"), nodeId("a"), live))
        .isEqualTo(new ReconcileAction.Report(nodeIds("a", "c")));
  }

  /**
   * With four members the change needs three votes. A new node that is restarted in the middle of it has no vote yet,
   * so two of three whole replicas could never elect a leader again.
   */
  @Test
  void aDeadNodeIsRemovedBeforeTheNewOneIsAdded() {
    RingShard moving = row(2, new ShardMove(nodeId("d"), nodeId("c")), "a", "b", "c");
    RingNode d = node("d", NodeState.UP);
    Ring ring = ring(moving, A, B, node("c", NodeState.DOWN), d);
    Set<NodeId> live = nodeIdSet("a", "b", "d");
    assertThat(ReconcileAction.of(ring, moving, leader("a", "b", "c"), nodeId("a"), live))
        .isEqualTo(new ReconcileAction.Remove(nodeId("c"), nodeIds("a", "b", "c"), List.of(A, B)));
    assertThat(ReconcileAction.of(ring, moving, leader("a", "b"), nodeId("a"), live))
        .isEqualTo(new ReconcileAction.Add(d, nodeIds("a", "b"), List.of(A, B, d)));
    assertThat(ReconcileAction.of(ring, moving, leader("a", "b", "d"), nodeId("a"), live))
        .isEqualTo(new ReconcileAction.Report(nodeIds("a", "b", "d")));
    Ring lost = ring(moving, A, B, node("c", NodeState.DOWN), node("d", NodeState.DOWN));
    assertThat(ReconcileAction.of(lost, moving, leader("a", "b"), nodeId("a"), nodeIdSet("a", "b")))
        .isEqualTo(new ReconcileAction.Report(nodeIds("a", "b")));
  }

  /** A whole replica is given up only for another one, also where its node leaves or is silent for a moment. */
  @Test
  void aNodeThatLivesStaysUntilTheNewOneIsAdded() {
    RingShard moving = row(2, new ShardMove(nodeId("c"), nodeId("b")), "a", "b");
    Set<NodeId> all = nodeIdSet("a", "b", "c");
    ReconcileAction add = new ReconcileAction.Add(C, nodeIds("a", "b"), List.of(A, B, C));
    assertThat(ReconcileAction.of(ring(moving, A, B, C), moving, leader("a", "b"), nodeId("a"), nodeIdSet("a", "c")))
        .isEqualTo(add);
    RingNode leaving = node("b", NodeState.DRAINING);
    assertThat(ReconcileAction.of(ring(moving, A, leaving, C), moving, leader("a", "b"), nodeId("a"), all))
        .isEqualTo(new ReconcileAction.Add(C, nodeIds("a", "b"), List.of(A, leaving, C)));
    RingShard alone = row(2, new ShardMove(nodeId("c"), nodeId("b")), "b");
    assertThat(ReconcileAction.of(ring(alone, leaving, C), alone, leader("b"), nodeId("b"), all))
        .isEqualTo(new ReconcileAction.Add(C, nodeIds("b"), List.of(leaving, C)));
  }

  /** A leader that took itself out would leave its group without one, in the middle of what it is doing. */
  @Test
  void aLeaderThatIsToGoHandsOverFirst() {
    RingShard moving = row(2, new ShardMove(nodeId("c"), nodeId("a")), "a", "b");
    Ring ring = ring(moving, A, B, C);
    assertThat(ReconcileAction.of(ring, moving, leader("a", "b", "c"), nodeId("a"), nodeIdSet("a", "b", "c")))
        .isEqualTo(new ReconcileAction.HandOver(List.of(B, C), 50));
    assertThat(ReconcileAction.of(ring, moving, leader("a", "b", "c"), nodeId("b"), nodeIdSet("a", "b", "c")))
        .isEqualTo(new ReconcileAction.Remove(nodeId("a"), nodeIds("a", "b", "c"), List.of(B, C)));
  }

  @Test
  void aShardShrinksByOne() {
    RingShard moving = row(2, new ShardMove(null, nodeId("b")), "a", "b");
    assertThat(step(moving, leader("a", "b"), "a"))
        .isEqualTo(new ReconcileAction.Remove(nodeId("b"), nodeIds("a", "b"), List.of(A)));
    assertThat(step(moving, leader("a"), "a")).isEqualTo(new ReconcileAction.Report(nodeIds("a")));
  }

  /** Taking out one that is there, while others are not, could leave a group that cannot agree on anything. */
  @Test
  void nobodyIsTakenOutWhileWhatRemainsHasNoMajority() {
    RingShard moving = row(2, new ShardMove(nodeId("c"), nodeId("b")), "a", "b");
    Ring ring = ring(moving, A, B, C);
    assertThat(ReconcileAction.of(ring, moving, leader("a", "b", "c"), nodeId("a"), nodeIdSet("a", "b")))
        .isEqualTo(ReconcileAction.NONE);
  }

  /** The new node died after it was added: its copy must not be the reason to give a good one up. */
  @Test
  void theOldReplicaStaysWhenTheNewOneIsLost() {
    RingShard moving = row(2, new ShardMove(nodeId("d"), nodeId("c")), "a", "b", "c");
    Ring silent = ring(moving, A, B, C, node("d", NodeState.UP));
    Set<NodeId> live = nodeIdSet("a", "b", "c");
    assertThat(ReconcileAction.of(silent, moving, leader("a", "b", "c", "d"), nodeId("a"), live))
        .isEqualTo(ReconcileAction.NONE);
    Ring down = ring(moving, A, B, C, node("d", NodeState.DOWN));
    assertThat(ReconcileAction.of(down, moving, leader("a", "b", "c", "d"), nodeId("a"), live))
        .isEqualTo(new ReconcileAction.Report(nodeIds("a", "b", "c", "d")));
  }

  /** A folder that stayed would fill the disk, and would vote if its node were ever asked to. */
  @Test
  void aReplicaThatWasTakenOutIsDeleted() {
    RingShard row = row(3, null, "a");
    Tombstone tombstone = new Tombstone(ShardId.of(1), GROUP, nodeId("b"), 3);
    Ring ring = ring(row, A, B).withTombstones(List.of(tombstone));
    assertThat(ReconcileAction.of(ring, row, null, nodeId("b"), ALL)).isEqualTo(new ReconcileAction.Delete(tombstone));
    assertThat(ReconcileAction.of(ring, row, state(RaftRole.FOLLOWER, false, true, "a", "b"), nodeId("b"), ALL))
        .isEqualTo(new ReconcileAction.Delete(tombstone));
    assertThat(ReconcileAction.of(ring, row, leader("a"), nodeId("a"), ALL)).isEqualTo(ReconcileAction.NONE);
    RingShard again = row(5, new ShardMove(nodeId("b"), null), "a");
    assertThat(ReconcileAction.of(ring(again, A, B).withTombstones(List.of(tombstone)), again, null, nodeId("b"), ALL))
        .isInstanceOf(ReconcileAction.Open.class);
  }

  /** A shard that was recovered from one copy has another group, and copies of the former one come back. */
  @Test
  void aReplicaOfAFormerGroupIsDeleted() {
    RingShard row = row(3, null, "a");
    Tombstone tombstone = new Tombstone(ShardId.of(1), new UUID(9, 9), nodeId("b"), 3);
    Ring ring = ring(row, A, B).withTombstones(List.of(tombstone));
    assertThat(ReconcileAction.of(ring, row, null, nodeId("b"), ALL)).isEqualTo(new ReconcileAction.Delete(tombstone));
    assertThat(ReconcileAction.of(ring, row, leader("a"), nodeId("a"), ALL)).isEqualTo(ReconcileAction.NONE);
  }

  @Test
  void aLeaderThatIsNotPreferredHandsOver() {
    assertThat(step(row(3, null, "b", "a"), leader("a", "b"), "a"))
        .isEqualTo(new ReconcileAction.HandOver(List.of(B), 50));
    assertThat(step(row(3, null, "b", "a"), leader("a", "b"), "b")).isEqualTo(ReconcileAction.NONE);
  }

  /** A leadership handed to a node that is not there would be none. */
  @Test
  void nobodyHandsOverToANodeThatIsDownOrSilent() {
    RingShard row = row(3, null, "b", "a");
    assertThat(ReconcileAction.of(ring(row, A, B), row, leader("a", "b"), nodeId("a"), nodeIdSet("a")))
        .isEqualTo(ReconcileAction.NONE);
    assertThat(ReconcileAction.of(ring(row, A, node("b", NodeState.DOWN)), row, leader("a", "b"), nodeId("a"), ALL))
        .isEqualTo(ReconcileAction.NONE);
  }
}
