package io.borough.verticles.ring;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.topology.Arc;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingBackups;
import io.borough.impl.topology.RingNode;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardMove;
import io.borough.info.NodeState;
import java.util.Set;

/** What holds between a ring and the next one. Only what has changed is judged, since the rest is stored data. */
final class RingInvariants {
  private RingInvariants() {}

  static boolean checkChange(Ring old, Ring next) {
    assert next.epoch() > old.epoch() && next.clusterId().equals(old.clusterId()) || broken(next + " follows " + old);
    assert next.featureLevel() == old.featureLevel() || next.featureLevel() == old.featureLevel() + 1
        || broken("feature level " + next.featureLevel() + " follows " + old.featureLevel());
    assert (old.redundancy() == Ring.NO_REDUNDANCY || next.redundancy() == old.redundancy())
        && (next.hasTaskSettings() || !old.hasTaskSettings()) || broken(next + " has lost a setting");
    assert old.nodes().stream().allMatch(node -> node.state() == NodeState.LEFT || next.node(node.nodeId()) != null)
        || broken(next + " lacks a node that has not left");
    assert next.nodes().stream().allMatch(node -> checkNode(old, next, old.node(node.nodeId()), node))
        && old.shards().stream().allMatch(row -> checkRow(next, row, next.shard(row.shard())))
        || broken(next + " has a wrong row");
    assert next.tombstones().stream().filter(each -> !old.tombstones().contains(each)).allMatch(each ->
        old.shard(each.shard()).concerns(each.nodeId()) && !next.shard(each.shard()).concerns(each.nodeId())
            && each.epoch() == next.shard(each.shard()).epoch()) || broken(next + " has a tombstone without a removal");
    assert old.tombstones().stream().filter(each -> !next.tombstones().contains(each)
        && old.node(each.nodeId()) == next.node(each.nodeId()) && old.shard(each.shard()) == next.shard(each.shard()))
        .distinct().count() <= 1 || broken(next + " has lost tombstones");
    return checkSplit(old, next, next.split()) && checkBackups(old, next, next.backups());
  }

  private static boolean checkNode(Ring old, Ring next, RingNode was, RingNode node) {
    NodeId id = node.nodeId();
    NodeState from = was == null ? NodeState.JOINING : was.state();
    assert node.featureLevel() >= next.featureLevel() || node.state() == NodeState.LEFT
        || next.featureLevel() == old.featureLevel() && was != null && was.featureLevel() == node.featureLevel()
        || broken("node " + id + " cannot read feature level " + next.featureLevel());
    assert was == null || was.incarnation().equals(node.incarnation()) || broken(id + " has another incarnation");
    boolean mayFollow = from == node.state() || switch (node.state()) {
      case LEFT -> from == NodeState.DRAINING && next.shards().stream().noneMatch(row -> row.concerns(id))
          && next.tombstones().stream().noneMatch(each -> each.nodeId().equals(id));
      case DRAINING -> from != NodeState.LEFT || next.shards().stream().anyMatch(row -> row.concerns(id));
      default -> from != NodeState.LEFT && from != NodeState.DRAINING;
    };
    return mayFollow || broken("node " + id + " must not go from " + from + " to " + node.state());
  }

  private static boolean checkRow(Ring next, RingShard was, RingShard row) {
    if (was.equals(row)) {
      return true;
    }
    assert row != null && row.epoch() > was.epoch() && row.arcStart() == was.arcStart()
        && row.groupId().equals(was.groupId()) || broken(row + " follows " + was);
    assert !row.replicas().isEmpty() && Set.copyOf(row.replicasDuringMove()).size() == row.replicasDuringMove().size()
        && (row.founder() == null || row.concerns(row.founder()) || row.replicas().equals(was.replicas()))
        || broken(row + " has no replica, one twice, or a founder without one");
    ShardMove move = row.move();
    assert move == null || was.move() == null && row.replicas().equals(was.replicas())
        && (move.remove() == null ? move.add() != null : row.replicas().contains(move.remove()))
        || broken(row + " has a move that cannot follow " + was);
    assert row.replicasDuringMove().stream().allMatch(id -> was.concerns(id) || next.node(id) != null
        && next.tombstones().stream().noneMatch(each -> each.groupId().equals(row.groupId())
            && each.nodeId().equals(id))) || broken(row + " has a new node that is unknown or has a tombstone");
    return was.replicasDuringMove().stream()
        .allMatch(id -> row.concerns(id) || next.hasTombstone(row.shard(), id))
        || broken(row + " follows " + was + " without a tombstone");
  }

  private static boolean checkSplit(Ring old, Ring next, RingSplit split) {
    boolean commits = old.split().isOpen() && split.state() == RingSplit.State.COMMITTED;
    RingShard parent = old.shard(split.parent());
    assert next.shards().size() == old.shards().size() + (commits ? 1 : 0) && (!commits || parent.move() == null
        && next.shardAt(split.point() - 1).equals(parent) && next.shardAt(split.point()).shard().equals(split.child())
        && next.shard(split.child()).replicas().equals(parent.replicas())) || broken(next + " does not fit " + split);
    if (split.number() == old.split().number()) {
      return split.equals(old.split()) || old.split().isOpen() || broken(split + " had ended");
    }
    Arc arc = old.arcOf(split.parent());
    long surplus = (split.point() - arc.first()) - (arc.last() - split.point() + 1); // of the lower half
    return !old.split().isOpen() && split.isOpen(next.epoch()) && old.shard(split.child()) == null
        && arc.hasPoint(split.point()) && (surplus == 0 || surplus == 1) && parent.move() == null
        && !old.backups().isWanted() || broken(split + " must not begin in " + old);
  }

  private static boolean checkBackups(Ring old, Ring next, RingBackups backups) {
    RingBackups was = old.backups();
    assert backups.begun() == was.begun() && next.moments().begun() == old.moments().begun()
        || next.lastAttempt() > old.lastAttempt() && backups.begun() >= was.begun() && !old.split().isOpen()
        || broken("attempt " + next.lastAttempt() + " follows attempt " + old.lastAttempt() + ", or meets a split");
    assert backups.wanted() == was.wanted() || backups.wanted() == was.begun() + 1
        || broken("backup " + backups.wanted() + " is wanted after backup " + was.begun() + " has begun");
    assert backups.ended().equals(was.ended()) || backups.ended().number() == was.begun() && backups.attempts() == 0
        || broken("backup " + backups.ended().number() + " ends in place of backup " + was.begun());
    return !backups.complete().hasFailed() && backups.complete().number() >= was.complete().number()
        && !next.moments().complete().hasFailed()
        && next.moments().complete().number() >= old.moments().complete().number()
        || broken(next + " has lost a complete backup or log backup");
  }
}
