package io.borough.verticles.placement;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.message.RaftMessages.GroupState;
import io.borough.impl.message.RaftRole;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.ShardMove;
import io.borough.impl.topology.Tombstone;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;

/**
 * A node's next step for one shard. It is decided from the ring, the live nodes and the state of the shard's group on
 * this node. No step depends on a remembered one, so that the node may crash between any two.
 *
 * <p>A move takes these steps: add the new node to the group, transfer the leadership if the node to remove has it,
 * remove that node, report the configuration to the ring. A node that is dead is removed before the new one is added:
 * otherwise the change would need the vote of a node that has just begun. The row does not change before the last step;
 * the group's configuration shows how far the move has come.
 *
 * <p>A leader with an old copy of the ring may take a step of a move that has ended. So the leader reports every
 * configuration that no step of the row's move explains, also when the row does not name the leader itself.
 */
sealed interface ReconcileAction {
  /** There is nothing to do, or the node must wait. */
  record None() implements ReconcileAction {}

  /** Opens the group on this node. */
  record Open(List<RingNode> initialPeers) implements ReconcileAction {}

  /** As leader: lets the node to add open the group, then adds it to the configuration. */
  record Add(RingNode target, List<NodeId> expected, List<RingNode> next) implements ReconcileAction {}

  /** As leader: removes a node from the configuration. */
  record Remove(NodeId nodeId, List<NodeId> expected, List<RingNode> next) implements ReconcileAction {}

  /** As leader: reports the configuration to the ring. */
  record Report(List<NodeId> replicas) implements ReconcileAction {}

  /** As leader: transfers the leadership to one of these nodes, if it has caught up. */
  record HandOver(List<RingNode> targets, long commitIndex) implements ReconcileAction {}

  /** Deletes this node's replica, which was removed from its group, and then its tombstone. */
  record Delete(Tombstone tombstone) implements ReconcileAction {}

  /** Closes a group without a configuration: this node was to get a replica, and the move was abandoned. */
  record Discard(UUID groupId) implements ReconcileAction {}

  /** The step of a shard that needs none. */
  ReconcileAction NONE = new None();

  /**
   * Returns a node's next step for one shard.
   *
   * @param ring the ring that has the row
   * @param state the state of the row's group on this node, or null when the group is not open
   * @param own this node's id
   * @param live ids of the nodes that are reachable now
   */
  static ReconcileAction of(Ring ring, RingShard row, GroupState state, NodeId own, Set<NodeId> live) {
    ReconcileAction step = decide(ring, row, state, own, live);
    assert isSafe(step, ring, row, state, own, live)
        || broken(step + " is no step of " + own + " for " + row + " and " + state);
    return step;
  }

  private static ReconcileAction decide(Ring ring, RingShard row, GroupState state, NodeId own, Set<NodeId> live) {
    if (!row.concerns(own)) {
      if (state != null && mayAct(state)) {
        return new Report(state.peers());
      }
      return ring.tombstones().stream().filter(tombstone -> isOf(tombstone, row, own)).findFirst()
          .<ReconcileAction>map(Delete::new)
          .orElse(state != null && state.peers().isEmpty() ? new Discard(row.groupId()) : NONE);
    }
    if (state == null) {
      return new Open(foundsGroup(row, own) ? List.of(ring.node(own)) : List.of());
    }
    if (state.role() == RaftRole.CLOSED) {
      boolean isRemoved = row.move() != null && own.equals(row.move().remove());
      return isRemoved ? NONE : new Open(List.of());
    }
    if (!mayAct(state)) {
      return NONE;
    }
    Set<NodeId> real = new HashSet<>(state.peers());
    return row.move() == null
        ? settled(ring, row, state, real, own, live) : new Moving(ring, row, state, real, own, live).step();
  }

  /** Judges a step by what it would do to the group, however it was decided. */
  private static boolean isSafe(ReconcileAction step, Ring ring, RingShard row, GroupState state, NodeId own,
      Set<NodeId> live) {
    if (step instanceof Open open) {
      return row.concerns(own) && (state == null || state.role() == RaftRole.CLOSED) && (open.initialPeers().isEmpty()
          || state == null && own.equals(row.founder()) && row.replicas().size() == 1);
    } else if (step instanceof Delete delete) {
      return !row.concerns(own) && delete.tombstone().nodeId().equals(own)
          && delete.tombstone().shard().equals(row.shard());
    } else if (step instanceof Discard) {
      return !row.concerns(own) && state.peers().isEmpty();
    } else if (state == null || state.role() != RaftRole.LEADER || !state.ready() || !state.committed()) {
      return step instanceof None && (state != null || !row.concerns(own));
    }
    Set<NodeId> real = Set.copyOf(state.peers());
    if (step instanceof Add add) {
      NodeId added = add.target().nodeId();
      return added.equals(row.move().add()) && ring.isUp(added) && live.contains(added)
          && real.equals(Set.copyOf(add.expected())) && differBy(added, add.next(), real);
    } else if (step instanceof Remove remove) {
      NodeId added = row.move().add();
      boolean isReplaced = added == null || real.contains(added) && ring.isUp(added) && live.contains(added);
      return remove.nodeId().equals(row.move().remove()) && real.contains(remove.nodeId())
          && (!live.contains(remove.nodeId()) || isReplaced && !remove.nodeId().equals(own))
          && real.equals(Set.copyOf(remove.expected())) && differBy(remove.nodeId(), remove.next(), real)
          && 2 * remove.next().stream().filter(node -> live.contains(node.nodeId())).count() > remove.next().size();
    } else if (step instanceof HandOver handOver) {
      return handOver.targets().stream().map(RingNode::nodeId).allMatch(id -> !id.equals(own) && real.contains(id)
          && ring.isUp(id) && live.contains(id) && row.replicasAfterMove().contains(id));
    }
    return step instanceof Report report ? real.equals(Set.copyOf(report.replicas()))
        : real.equals(Set.copyOf(row.replicasAfterMove())) == (row.move() == null);
  }

  private static boolean differBy(NodeId changed, List<RingNode> next, Set<NodeId> real) {
    return next.size() == real.size() + (real.contains(changed) ? -1 : 1)
        && next.stream().allMatch(node -> real.contains(node.nodeId()) != node.nodeId().equals(changed));
  }

  /** Only a ready leader acts. A configuration in transition is finished by Raft itself. */
  private static boolean mayAct(GroupState state) {
    return state.role() == RaftRole.LEADER && state.ready() && state.committed();
  }

  /** The tombstone's group may be a former one: a shard that was recovered from one copy has another group. */
  private static boolean isOf(Tombstone tombstone, RingShard row, NodeId nodeId) {
    return tombstone.shard().equals(row.shard()) && tombstone.nodeId().equals(nodeId);
  }

  /**
   * Returns whether this node starts the group with itself as its only member. Only the founder does, and only while it
   * is the only replica. Every other replica, and the founder later, opens an empty group and gets the configuration
   * from the leader: if two nodes each started the group, there would be two groups of one id. A move may be planned
   * before the founder has started the group.
   */
  private static boolean foundsGroup(RingShard row, NodeId own) {
    return own.equals(row.founder()) && row.replicas().equals(List.of(own));
  }

  private static ReconcileAction settled(Ring ring, RingShard row, GroupState state, Set<NodeId> real, NodeId own,
      Set<NodeId> live) {
    if (!real.equals(Set.copyOf(row.replicas()))) {
      return new Report(state.peers());
    }
    NodeId preferred = row.replicas().get(0);
    return !preferred.equals(own) && isUp(ring, preferred, live)
        ? new HandOver(List.of(ring.node(preferred)), state.commitIndex()) : NONE;
  }

  private static boolean isUp(Ring ring, NodeId nodeId, Set<NodeId> live) {
    return ring.isUp(nodeId) && live.contains(nodeId);
  }

  /** Decides the leader's next step of a move. */
  record Moving(Ring ring, RingShard row, GroupState state, Set<NodeId> real, NodeId own, Set<NodeId> live) {
    ReconcileAction step() {
      ShardMove move = row.move();
      List<NodeId> between = row.replicasDuringMove();
      List<NodeId> after = row.replicasAfterMove();
      if (real.equals(Set.copyOf(after))) {
        return new Report(after);
      }
      if (real.equals(Set.copyOf(between))) {
        return remove(move, between, after);
      }
      List<NodeId> rest = row.replicasWithoutRemoved();
      if (real.equals(Set.copyOf(row.replicas()))) {
        boolean isDead = !rest.equals(row.replicas()) && !ring.isUp(move.remove()) && !live.contains(move.remove());
        return isDead ? remove(row.replicas(), rest) : add(move.add(), row.replicas(), between);
      }
      return real.equals(Set.copyOf(rest)) ? add(move.add(), rest, after) : new Report(state.peers());
    }

    private ReconcileAction add(NodeId added, List<NodeId> now, List<NodeId> then) {
      if (!ring.isUp(added)) {
        return new Report(now); // the ring gives the move up and may choose another node
      }
      List<RingNode> next = nodes(then);
      return live.contains(added) && next != null ? new Add(ring.node(added), now, next) : NONE;
    }

    /**
     * Removes the old node, unless the new one is unreachable and the old one is not: then the old replica is the
     * better one. When the new node is not UP in the ring, both stay in the group, and the report ends the move.
     */
    private ReconcileAction remove(ShardMove move, List<NodeId> between, List<NodeId> after) {
      if (move.add() != null && !ring.isUp(move.add())) {
        return new Report(between);
      }
      boolean worse = move.add() != null && !live.contains(move.add()) && live.contains(move.remove());
      if (worse) {
        return NONE;
      }
      if (own.equals(move.remove()) && hasLiveMajority(after)) {
        List<RingNode> targets = after.stream().filter(nodeId -> isUp(ring, nodeId, live)).map(ring::node).toList();
        return targets.isEmpty() ? NONE : new HandOver(targets, state.commitIndex());
      }
      return remove(between, after);
    }

    private ReconcileAction remove(List<NodeId> now, List<NodeId> then) {
      List<RingNode> next = nodes(then);
      return next == null || !hasLiveMajority(then) ? NONE : new Remove(row.move().remove(), now, next);
    }

    private boolean hasLiveMajority(List<NodeId> replicas) {
      return 2 * replicas.stream().filter(live::contains).count() > replicas.size();
    }

    private List<RingNode> nodes(List<NodeId> ids) {
      List<RingNode> nodes = new ArrayList<>();
      ids.forEach(nodeId -> nodes.add(ring.node(nodeId)));
      return nodes.stream().allMatch(Objects::nonNull) ? nodes : null;
    }
  }
}
