package io.borough.verticles.ring;

import static io.borough.testing.Ids.nodeId;
import static org.awaitility.Awaitility.await;

import io.borough.impl.client.AloneNode;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.topology.ShardId;
import io.borough.options.BoroughOptions;
import io.borough.testing.Futures;
import io.borough.testing.UnitTest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** How a node without a replica of a shard learns who leads it. It is not ready until it has. */
@UnitTest
class LeadershipBroadcasterTest {
  private static final long NEVER_MS = 3_600_000;

  private final AloneNode leader = new AloneNode(new BoroughOptions());
  private final AloneNode other = new AloneNode(new BoroughOptions(), leader.vertx, nodeId("n2"));

  @AfterEach
  void close() {
    other.close();
    leader.close();
  }

  private void broadcast(long repeatMs) {
    await().until(() -> leader.client.membership().byNodeId(nodeId("n2")) != null
        && other.client.membership().byNodeId(AloneNode.NODE_ID) != null);
    Futures.await(leader.vertx.deployVerticle(new LeadershipBroadcaster(
        AloneNode.NODE_ID, leader.client.messenger(), leader.client.membership(), leader.client.routes(), repeatMs)));
  }

  /** A founder leads the system shard before it has written the first ring. */
  @Test
  void aNewNodeLearnsOfALeadershipThatTheRingDoesNotNameYet() {
    LeaderHint hint = new LeaderHint(ShardId.of(5), AloneNode.NODE_ID, 1);
    leader.client.routes().setLeader(hint);

    broadcast(NEVER_MS);

    await().until(() -> hint.equals(other.client.routes().leaderOf(hint.shard())));
  }

  @Test
  void aLostHintIsRepeated() {
    LeaderHint hint = new LeaderHint(ShardId.SYSTEM, AloneNode.NODE_ID, 1);
    RoutingTable routes = other.client.routes();
    leader.client.routes().setLeader(hint);
    broadcast(20);
    await().until(() -> hint.equals(routes.leaderOf(hint.shard())));

    routes.removeLeader(hint.shard(), hint.nodeId(), hint.term());

    await().until(() -> hint.equals(routes.leaderOf(hint.shard())));
  }
}
