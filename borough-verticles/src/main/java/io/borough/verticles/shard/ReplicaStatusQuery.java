package io.borough.verticles.shard;

import io.borough.impl.message.RaftMessages.GroupState;
import io.borough.impl.message.RaftMessages.InfoReply;
import io.borough.impl.message.RaftMessages.InfoRequest;
import io.borough.impl.message.RaftMessages.ReplicaRequest;
import io.borough.impl.message.RaftMessages.ReplicaStatus;
import io.borough.impl.message.RaftRole;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.NodeId;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.Messenger;
import io.borough.verticles.shard.replica.PeerDirectory;
import io.borough.verticles.shard.replica.Replica;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Asks all replicas of a shard for their state, as its leader. Thread: the event loop. */
final class ReplicaStatusQuery {
  private static final long MAX_WAIT_MS = 1_000;

  private final Messenger messenger;
  private final PeerDirectory peers;

  ReplicaStatusQuery(Messenger messenger, PeerDirectory peers) {
    this.messenger = messenger;
    this.peers = peers;
  }

  /** Replies with the state of every replica. A replica that does not answer has a lag of -1. */
  void answer(Replica replica, Inbound<InfoRequest> message) {
    GroupState own = replica.state();
    long waitMs = Math.max(1, Math.min(MAX_WAIT_MS, message.remainingMs() / 2));
    List<Future<ReplicaStatus>> asked = new ArrayList<>();
    for (String peer : replica.peers()) {
      asked.add(ask(replica, peer, own, waitMs));
    }
    Future.join(asked).onComplete(all -> {
      List<ReplicaStatus> replicas = new ArrayList<>();
      asked.forEach(each -> replicas.add(each.result()));
      replicas.sort(Comparator.comparing(ReplicaStatus::nodeId));
      message.reply(new InfoReply(own.leader(), own.term(), replicas));
    });
  }

  private Future<ReplicaStatus> ask(Replica replica, String peer, GroupState own, long waitMs) {
    NodeId nodeId = PeerDirectory.nodeIdOf(peer);
    if (peer.equals(replica.self())) {
      return Future.succeededFuture(status(nodeId, own, own));
    }
    ReplicaStatus silent = new ReplicaStatus(nodeId, RaftRole.UNREACHABLE, -1, -1);
    BusId busId = peers.busIdOf(peer);
    if (busId == null) {
      return Future.succeededFuture(silent);
    }
    return messenger.<GroupState>request(busId, new ReplicaRequest(replica.shard()), waitMs)
        .map(state -> status(nodeId, state, own))
        .otherwise(silent);
  }

  private static ReplicaStatus status(NodeId nodeId, GroupState replica, GroupState leader) {
    long lag = Math.max(0, leader.commitIndex() - replica.appliedIndex());
    return new ReplicaStatus(nodeId, replica.role(), replica.appliedIndex(), lag);
  }
}
