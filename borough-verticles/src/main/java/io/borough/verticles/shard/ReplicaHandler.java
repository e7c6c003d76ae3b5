package io.borough.verticles.shard;

import io.borough.error.ErrorCode;
import io.borough.impl.message.Ack;
import io.borough.impl.message.RaftMessages.DigestsReply;
import io.borough.impl.message.RaftMessages.DigestsRequest;
import io.borough.impl.message.RaftMessages.GroupsReply;
import io.borough.impl.message.RaftMessages.GroupsRequest;
import io.borough.impl.message.RaftMessages.InfoRequest;
import io.borough.impl.message.RaftMessages.ReplicaDiverged;
import io.borough.impl.message.RaftMessages.ReplicaRequest;
import io.borough.impl.transport.Inbound;
import io.borough.verticles.shard.monitor.ConsistencyChecker;
import io.borough.verticles.shard.replica.Replica;
import io.borough.verticles.shard.replica.Replicas;
import java.util.List;

/**
 * Answers questions about this node's replicas: their state and their digests.
 *
 * <p>Thread: the event loop.
 */
final class ReplicaHandler {
  private final Replicas replicas;
  private final ReplicaStatusQuery survey;
  private boolean retiring; // this node is about to stop

  ReplicaHandler(Replicas replicas, ReplicaStatusQuery survey) {
    this.replicas = replicas;
    this.survey = survey;
  }

  /** Refuses questions about single replicas from now on, so that no leadership is transferred to this node. */
  void retire() {
    retiring = true;
  }

  void listGroups(Inbound<GroupsRequest> message) {
    message.reply(new GroupsReply(replicas.all().stream().map(Replica::state).toList()));
  }

  void describeReplica(Inbound<ReplicaRequest> message) {
    Replica replica = replicas.held(message, message.message().shard());
    if (replica != null && retiring) {
      message.fail(ErrorCode.STOPPED.failure("this node is about to stop"));
    } else if (replica != null) {
      message.reply(replica.state());
    }
  }

  void describeShard(Inbound<InfoRequest> message) {
    Replica replica = replicas.led(message, message.message().shard());
    if (replica != null) {
      survey.answer(replica, message);
    }
  }

  void digests(Inbound<DigestsRequest> message) {
    Replica replica = replicas.of(message.message().groupId());
    message.reply(new DigestsReply(
        replica == null || replica.isClosed() ? List.of() : replica.store().digests()));
  }

  /** Stops a replica for good if its digest differs from the majority's. Placement then rebuilds it. */
  void replicaDiverged(Inbound<ReplicaDiverged> message) {
    ReplicaDiverged differs = message.message();
    Replica replica = replicas.of(differs.groupId());
    if (replica != null && !replica.isClosed() && ConsistencyChecker.differs(replica.store().digests(),
        differs.majority())) {
      replica.log().fail("it differs from most replicas", ErrorCode.CORRUPT_DATA.failure(
          "shard " + replica.shard() + " has another digest than most replicas at index "
              + differs.majority().index()));
    }
    message.reply(new Ack());
  }
}
