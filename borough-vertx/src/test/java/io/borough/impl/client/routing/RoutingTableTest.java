package io.borough.impl.client.routing;

import static io.borough.testing.Ids.busId;
import static io.borough.testing.Ids.nodeId;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.borough.impl.async.Ticker;
import io.borough.impl.client.AloneNode;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.topology.ShardId;
import io.borough.options.BoroughOptions;
import io.borough.testing.UnitTest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Who leads, as one node knows it. */
@UnitTest
class RoutingTableTest {
  private static final ShardId SHARD = ShardId.of(5);

  private final RoutingTable routes = new RoutingTable(busId("n1.0"), Ticker.SYSTEM);

  /** Two replicas can both say that they lead just after an election: the higher term counts, whichever comes last. */
  @Test
  void theClaimOfTheHighestTermCounts() {
    List<LeaderHint> changes = new ArrayList<>();
    routes.onLeader(changes::add);
    LeaderHint first = new LeaderHint(SHARD, nodeId("n1"), 3);
    LeaderHint second = new LeaderHint(SHARD, nodeId("n2"), 4);
    routes.setLeader(first);
    routes.setLeader(second);
    routes.setLeader(first);
    routes.setLeader(second);
    assertThat(routes.leaderOf(SHARD)).isEqualTo(second);
    assertThat(changes).containsExactly(first, second);
  }

  /** A node that stopped leading in one term may know already who leads in the next. */
  @Test
  void onlyTheLostTermIsForgotten() {
    routes.setLeader(new LeaderHint(SHARD, nodeId("n1"), 3));
    routes.removeLeader(SHARD, nodeId("n1"), 2);
    assertThat(routes.leaderOf(SHARD)).isEqualTo(new LeaderHint(SHARD, nodeId("n1"), 3));
    routes.setLeader(new LeaderHint(SHARD, nodeId("n2"), 4));
    routes.removeLeader(SHARD, nodeId("n1"), 3);
    assertThat(routes.leaderOf(SHARD)).isEqualTo(new LeaderHint(SHARD, nodeId("n2"), 4));
    routes.removeLeader(SHARD, nodeId("n2"), 4);
    assertThat(routes.leaderOf(SHARD)).isNull();
  }

  /** Every node, a client too, learns a new leader from the leader's message, without asking. */
  @Test
  void aClaimThatANodeSendsIsLearned() {
    LeaderHint claim = new LeaderHint(SHARD, nodeId("n2"), 8);
    try (AloneNode one = new AloneNode(new BoroughOptions());
        AloneNode other = new AloneNode(new BoroughOptions(), one.vertx, nodeId("n2"))) {
      await().until(() -> one.client.membership().byNodeId(nodeId("n2")) != null
          && other.client.membership().byNodeId(AloneNode.NODE_ID) != null);
      other.client.messenger().send(one.client.messenger().busId(), claim);
      await().until(() -> claim.equals(one.client.routes().leaderOf(SHARD)));
    }
  }

  /** Ratis can show a follower the previous leader with the next term. Calls would go there until another election. */
  @Test
  void aLeadersOwnClaimCorrectsAWrongLeaderOfItsTerm() {
    LeaderHint wrong = new LeaderHint(SHARD, nodeId("n3"), 8);
    LeaderHint claim = new LeaderHint(SHARD, nodeId("n2"), 8);
    LeaderHint behindThem = new LeaderHint(ShardId.of(6), nodeId("n2"), 1);
    try (AloneNode one = new AloneNode(new BoroughOptions());
        AloneNode other = new AloneNode(new BoroughOptions(), one.vertx, nodeId("n2"))) {
      await().until(() -> one.client.membership().byNodeId(nodeId("n2")) != null
          && other.client.membership().byNodeId(AloneNode.NODE_ID) != null);
      List.of(wrong, claim, wrong, behindThem)
          .forEach(hint -> other.client.messenger().send(one.client.messenger().busId(), hint));
      await().until(() -> behindThem.equals(one.client.routes().leaderOf(behindThem.shard())));
      assertThat(one.client.routes().leaderOf(SHARD)).isEqualTo(claim);
    }
  }

  /** A follower names the former leader until it learns of the next. The former one would call handlers again. */
  @Test
  void anotherNodeCannotTellANodeThatItLeads() {
    LeaderHint ended = new LeaderHint(SHARD, AloneNode.NODE_ID, 7);
    LeaderHint behindIt = new LeaderHint(ShardId.of(6), nodeId("n2"), 1);
    try (AloneNode one = new AloneNode(new BoroughOptions());
        AloneNode other = new AloneNode(new BoroughOptions(), one.vertx, nodeId("n2"))) {
      await().until(() -> one.client.membership().byNodeId(nodeId("n2")) != null
          && other.client.membership().byNodeId(AloneNode.NODE_ID) != null);
      RoutingTable own = one.client.routes();
      own.setLeader(ended);
      own.removeLeader(SHARD, ended.nodeId(), ended.term());
      other.client.messenger().send(one.client.messenger().busId(), ended);
      other.client.messenger().send(one.client.messenger().busId(), behindIt);
      await().until(() -> behindIt.equals(own.leaderOf(behindIt.shard())));
      assertThat(own.leaderOf(SHARD)).isNull();
    }
  }
}
