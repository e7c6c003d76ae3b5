package io.borough.verticles.node;

import io.borough.impl.async.Contexts;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.RaftMessages.GroupState;
import io.borough.impl.message.RaftMessages.GroupsReply;
import io.borough.impl.message.RaftMessages.GroupsRequest;
import io.borough.impl.message.RaftRole;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.RingShard;
import io.borough.impl.transport.Messenger;
import io.borough.verticles.placement.OpenFailures;
import io.vertx.core.Context;
import io.vertx.core.Promise;
import java.util.List;

/**
 * Waits until a node serves the shards whose only voter it is. These need no other node, so the wait is only that for
 * their stores, their logs and their elections. A replica that fails to open is not waited for.
 *
 * <p>Thread: any; the questions are asked on {@code context}.
 */
record LoneShards(NodeId self, Context context, Messenger messenger, RoutingTable routes, OpenFailures failures) {
  private static final long POLL_MS = 10;
  private static final long ASK_MS = 3_000;

  /** Asks until the shards are served, and then completes the promise; asks no more when another has completed it. */
  void await(Promise<Void> served) {
    context.runOnContext(now -> ask(served));
  }

  private void ask(Promise<Void> served) {
    List<RingShard> lone = routes.ring().shards().stream()
        .filter(row -> row.replicas().equals(List.of(self)) && !failures.hasFailed(row.shard())).toList();
    if (lone.isEmpty() || served.future().isComplete()) {
      served.tryComplete();
      return;
    }
    messenger.<GroupsReply>request(messenger.busId(), new GroupsRequest(), ASK_MS).onComplete(reply -> {
      if (reply.succeeded() && lone.stream().allMatch(row -> reply.result().groups().stream()
          .anyMatch(state -> state.groupId().equals(row.groupId()) && isSettled(state)))) {
        served.tryComplete();
      } else {
        Contexts.setTimer(context, POLL_MS, timer -> ask(served));
      }
    });
  }

  /** The ring may lag behind a group that has further voters, or that has lost its log and has none. */
  private boolean isSettled(GroupState state) {
    LeaderHint leader = routes.leaderOf(state.shard());
    return !state.peers().equals(List.of(self)) || state.role() == RaftRole.CLOSED
        || state.ready() && leader != null && leader.nodeId().equals(self) && leader.term() == state.term();
  }
}
