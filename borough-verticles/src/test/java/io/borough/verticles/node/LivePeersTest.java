package io.borough.verticles.node;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.membership.Membership;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.Life;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.impl.transport.peer.FrameMessenger;
import io.borough.impl.transport.peer.Messengers;
import io.borough.info.NodeState;
import io.borough.options.StreamOptions;
import io.borough.testing.UnitTest;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Which peers Raft may listen to, by what they announce and what the ring knows of them. */
@UnitTest
@ExtendWith(VertxExtension.class)
class LivePeersTest {
  private static final RingNode OLD_COPY = inLife(new Life(1, 7));
  private static final RingNode NEWEST = inLife(new Life(2, 8));

  private static RingNode inLife(Life life) {
    return new RingNode(new NodeId("n1"), "i", "h", 1, 2, 3, -1, "", 1, NodeState.UP, FeatureLevel.NEWEST, life);
  }

  @Test
  void aPeerIsOutdatedWhileItAnnouncesAnEarlierLifeThanTheRingHas(Vertx vertx) {
    FrameMessenger messenger = await(Messengers.open(vertx, "borough", "c", new StreamOptions()));
    Membership membership = await(Membership.open(vertx, messenger));
    RoutingTable routes = new RoutingTable(messenger.busId(), messenger.ticker());
    LivePeers peers = new LivePeers(membership, routes);
    String peerId = NEWEST.peerId();
    membership.setSelf(new NodeAnnouncement(messenger.busId(), true, OLD_COPY, "c", List.of(), false));
    await().until(() -> messenger.busId().equals(peers.busIdOf(peerId)));

    routes.setRing(Ring.founded("borough", "c", NEWEST, UUID.randomUUID(), 1, UUID::randomUUID));
    await().until(() -> peers.isOutdated(peerId));
    assertThat(peers.busIdOf(peerId)).isNull();

    membership.setSelf(new NodeAnnouncement(messenger.busId(), true, NEWEST, "c", List.of(), false));
    await().until(() -> !peers.isOutdated(peerId));
    await(membership.close());
    await(messenger.close());
  }
}
