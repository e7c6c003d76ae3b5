package io.borough.verticles.placement;

import io.borough.error.ErrorCode;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.message.RaftMessages.GroupState;
import io.borough.impl.message.RaftMessages.ReplicaRequest;
import io.borough.impl.message.RaftRole;
import io.borough.impl.message.StorageMessages.ReadReply;
import io.borough.impl.message.StorageMessages.ReadRequest;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.impl.topology.RingShard;
import io.borough.impl.transport.Messenger;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Finds the live nodes, and asks them about their replicas.
 *
 * <p>Thread: the placement verticle's event loop.
 *
 * @param nodeId this node's id
 * @param liveNodes returns what the live node with a node id announces, or null
 */
record LiveReplicas(NodeId nodeId, Messenger messenger, RoutingTable routes,
    Function<NodeId, NodeAnnouncement> liveNodes) {
  private static final long ASK_TIMEOUT_MS = 3_000;
  private static final long MAX_LAG_ENTRIES = 1_000;
  private static final long MAX_LAG_NANOS = 500_000_000;
  private static final long ASK_AGAIN_MS = 50;

  /** Returns the nodes of a ring that can be reached now, this node among them. */
  Set<NodeId> live(Ring ring) {
    Set<NodeId> live = new HashSet<>();
    for (RingNode node : ring.nodes()) {
      if (node.nodeId().equals(nodeId) || busIdOf(node.nodeId(), ring) != null) {
        live.add(node.nodeId());
      }
    }
    return live;
  }

  /** Returns the bus id of a live node of a ring's cluster, or null. */
  BusId busIdOf(NodeId other, Ring ring) {
    NodeAnnouncement peer = liveNodes.apply(other);
    return peer != null && peer.clusterId().equals(ring.clusterId()) ? peer.busId() : null;
  }

  /** Returns whether another node's actors would refuse the partitions that this node's have migrated. */
  boolean hasOlderActors(NodeId other) {
    NodeAnnouncement own = liveNodes.apply(nodeId);
    NodeAnnouncement peer = liveNodes.apply(other);
    return own != null && peer != null && peer.isOlderThan(own.versionsByPattern());
  }

  /** Asks a node for the state of its replica of a shard. */
  Future<GroupState> describe(BusId node, RingShard row) {
    return messenger.request(node, new ReplicaRequest(row.shard()), ASK_TIMEOUT_MS);
  }

  /** Returns whether another node is live, and its replica follows with nearly all of the committed entries applied. */
  Future<Boolean> follows(RingShard row, NodeId node, long commitIndex) {
    return hasApplied(row, node, commitIndex - MAX_LAG_ENTRIES);
  }

  /**
   * Returns whether another node's replica follows, and applies within half a second what is committed now. A transfer
   * pauses its shard until the replica has every entry, and a node that has just started may be seconds behind with
   * only a few of them. The last entry is left out: an idle shard's follower learns of its commit only by a heartbeat.
   */
  Future<Boolean> keepsUp(Vertx vertx, RingShard row, NodeId node, long commitIndex) {
    return appliesBefore(vertx, row, node, commitIndex - 1, messenger.ticker().nanos() + MAX_LAG_NANOS);
  }

  private Future<Boolean> appliesBefore(Vertx vertx, RingShard row, NodeId node, long index, long untilNanos) {
    return hasApplied(row, node, index).compose(applied -> {
      boolean isLate = messenger.ticker().nanos() - untilNanos >= 0;
      return applied || isLate ? Future.succeededFuture(!isLate)
          : vertx.timer(ASK_AGAIN_MS).compose(later -> appliesBefore(vertx, row, node, index, untilNanos));
    });
  }

  private Future<Boolean> hasApplied(RingShard row, NodeId node, long index) {
    BusId busId = busIdOf(node, routes.ring());
    return busId == null ? Future.succeededFuture(false) : describe(busId, row)
        .map(state -> state.groupId().equals(row.groupId()) && state.role() == RaftRole.FOLLOWER
            && state.appliedIndex() >= index)
        .otherwise(false);
  }

  /** Returns the state of a node's replica after a read has confirmed that the node leads the shard. */
  Future<GroupState> describeLeader(BusId node, RingShard row) {
    ReadRequest barrier = ReadRequest.confirmLeadership(row.shard(), "");
    return messenger.<ReadReply>request(node, barrier, ASK_TIMEOUT_MS).compose(leads -> describe(node, row));
  }

  /**
   * Returns the state of a shard's leader, whose committed configuration is without this node. Fails otherwise: the
   * target of a move that was abandoned may have become a voter all the same.
   */
  Future<GroupState> confirmRemoval(RingShard row) {
    return findLeader(row).compose(leader -> leader.committed() && !leader.peers().contains(nodeId)
        ? Future.succeededFuture(leader) : Future.failedFuture(ErrorCode.UNAVAILABLE.failure(
            "node " + nodeId + " may be a voter of shard " + row.shard() + ", which is on " + leader.peers())));
  }

  /** Returns whether one of a row's live replicas has this node in its configuration. */
  Future<Boolean> isVoter(RingShard row) {
    List<Future<Boolean>> answers = liveHolders(row).map(node -> describe(node, row)
        .map(state -> state.groupId().equals(row.groupId()) && state.peers().contains(nodeId)).otherwise(false))
        .toList();
    return Future.all(answers).map(all -> answers.stream().anyMatch(Future::result));
  }

  private Stream<BusId> liveHolders(RingShard row) {
    return row.replicasDuringMove().stream().map(node -> busIdOf(node, routes.ring())).filter(Objects::nonNull);
  }

  /** Returns the state of the replica that leads a shard now. Fails with {@code NO_QUORUM} when none is found. */
  private Future<GroupState> findLeader(RingShard row) {
    Promise<GroupState> found = Promise.promise();
    Future.join(liveHolders(row)
        .map(node -> describeLeader(node, row).map(state ->
            state.ready() && state.commitIndex() >= 0 && state.groupId().equals(row.groupId())
                && found.tryComplete(state)))
        .toList())
        .onComplete(asked -> found.tryFail(ErrorCode.NO_QUORUM.failure("shard " + row.shard() + " has no leader")));
    return found.future();
  }
}
