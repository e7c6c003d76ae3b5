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
  private final Replicas groups;
  private final ReplicaStatusQuery survey;
  private boolean retiring; // this node is about to stop

  ReplicaHandler(Replicas groups, ReplicaStatusQuery survey) {
    this.groups = groups;
    this.survey = survey;
  }

  /** Refuses questions about single replicas from now on, so that no leadership is transferred to this node. */
  void retire() {
    retiring = true;
  }

  void listGroups(Inbound<GroupsRequest> message) {
    message.reply(new GroupsReply(groups.all().stream().map(Replica::state).toList()));
  }

  void describeReplica(Inbound<ReplicaRequest> message) {
    Replica group = groups.held(message, message.message().shard());
    if (group != null && retiring) {
      message.fail(ErrorCode.STOPPED.failure("this node is about to stop"));
    } else if (group != null) {
      message.reply(group.state());
    }
  }

  void describeShard(Inbound<InfoRequest> message) {
    Replica group = groups.led(message, message.message().shard());
    if (group != null) {
      survey.answer(group, message);
    }
  }

  void digests(Inbound<DigestsRequest> message) {
    Replica group = groups.of(message.message().groupId());
    message.reply(new DigestsReply(
        group == null || group.isClosed() ? List.of() : group.store().digests()));
  }

  /** Stops a replica for good if its digest differs from the majority's. Placement then rebuilds it. */
  void replicaDiverged(Inbound<ReplicaDiverged> message) {
    ReplicaDiverged differs = message.message();
    Replica group = groups.of(differs.groupId());
    if (group != null && !group.isClosed() && ConsistencyChecker.differs(group.store().digests(),
        differs.majority())) {
      group.log().fail("it differs from most replicas", ErrorCode.CORRUPT_DATA.failure(
          "shard " + group.shard() + " has another digest than most replicas at index " + differs.majority().index()));
    }
    message.reply(new Ack());
  }
}
