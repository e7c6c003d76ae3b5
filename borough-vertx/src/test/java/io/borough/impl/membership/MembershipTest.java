package io.borough.impl.membership;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Ids.nodeId;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.message.RingMessages.GetNewerRing;
import io.borough.impl.message.Service;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.RingNode;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.FrameLoss;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.OneHandler;
import io.borough.impl.transport.VertxCluster;
import io.borough.impl.transport.peer.FrameMessenger;
import io.borough.impl.transport.peer.Messengers;
import io.borough.info.NodeState;
import io.borough.options.StreamOptions;
import io.borough.testing.NodeTest;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryContext;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes on two clustered Vert.x instances. */
@NodeTest
class MembershipTest {
  @RegisterExtension
  private static VertxCluster cluster = new VertxCluster();

  private static Vertx vertxA;
  private static Vertx vertxB;

  private final List<Node> nodes = new ArrayList<>();

  /** One node's part of it. */
  private record Node(Vertx vertx, FrameMessenger messenger, Membership directory) {
    NodeAnnouncement hello(String nodeId) {
      return hello(nodeId, 3);
    }

    NodeAnnouncement hello(String nodeId, int raftPort) {
      return new NodeAnnouncement(messenger.busId(), true,
          new RingNode(nodeId(nodeId), "i", "127.0.0.1", 1, 2, raftPort, -1, "", 1, NodeState.UP,
              FeatureLevel.NEWEST), "", List.of(), true);
    }
  }

  @BeforeAll
  static void startCluster() {
    vertxA = cluster.start();
    vertxB = cluster.start();
  }

  @AfterEach
  void closeNodes() {
    nodes.forEach(MembershipTest::close);
  }

  private Node node(Vertx vertx) {
    FrameMessenger messenger = await(Messengers.open(vertx, "test", "c1",
        new StreamOptions().setPingMs(100).setIdleTimeoutMs(1_000)));
    Node node = new Node(vertx, messenger, await(Membership.open(vertx, messenger)));
    nodes.add(node);
    return node;
  }

  private static void close(Node node) {
    await(node.directory.close());
    await(node.messenger.close());
  }

  private static boolean knows(Node node, String nodeId, Node other) {
    NodeAnnouncement hello = node.directory.byNodeId(nodeId(nodeId));
    return hello != null && hello.busId().equals(other.messenger.busId())
        && node.directory.byBusId(hello.busId()) == hello;
  }

  /** A node that did not learn of another would never route to it. */
  @Test
  void nodesLearnOfEachOtherWhoeverComesFirst() {
    Node a = node(vertxA);
    a.directory.setSelf(a.hello("n1"));
    assertThat(a.directory.self().node().nodeId()).isEqualTo(nodeId("n1"));
    Node b = node(vertxB);
    Node other = node(vertxB); // two nodes on one Vert.x
    b.directory.setSelf(b.hello("n2"));
    other.directory.setSelf(other.hello("n3"));
    await().until(() -> List.of(a, b, other).stream()
        .allMatch(node -> knows(node, "n1", a) && knows(node, "n2", b) && knows(node, "n3", other)));
    assertThat(a.directory.all()).hasSize(3);
    assertThat(a.directory.byNodeId(nodeId("n4"))).isNull();
  }

  /** Addresses change, and a client becomes known by them. */
  @Test
  void changedFactsReachTheOthers() {
    Node a = node(vertxA);
    Node b = node(vertxB);
    AtomicInteger changes = new AtomicInteger();
    b.directory.onChange(change -> changes.incrementAndGet());
    a.directory.setSelf(a.hello("n1"));
    b.directory.setSelf(b.hello("n2"));
    await().until(() -> knows(b, "n1", a));
    int before = changes.get();
    NodeAnnouncement moved = new NodeAnnouncement(a.messenger.busId(), true,
        a.hello("n1").node().withState(NodeState.DRAINING), "c1",
        List.of(), true);
    a.directory.setSelf(moved);
    await().until(() -> b.directory.byNodeId(nodeId("n1")).node().state() == NodeState.DRAINING
        && changes.get() > before);
    assertThatThrownBy(() -> a.directory.setSelf(b.hello("n1"))).isInstanceOf(IllegalArgumentException.class);
  }

  /** A client chooses its node id, and a node that took it for its twin would stop. */
  @Test
  void aClientWithTheNodeIdOfANodeIsNotItsTwin() {
    Node a = node(vertxA);
    Node b = node(vertxB);
    a.directory.setSelf(a.hello("n1"));
    b.directory.setSelf(new NodeAnnouncement(b.messenger.busId(), false, a.hello("n1").node(), "", List.of(), true));
    await().until(() -> a.directory.byBusId(b.messenger.busId()) != null);
    assertThat(a.directory.twin()).isNull();
    assertThat(a.directory.byNodeId(nodeId("n1"))).isEqualTo(a.directory.self());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aNodeOrClientOfAnOldReleaseIsNoMemberAndItsCallsAreRefusedByName(boolean data) {
    Node a = node(vertxA);
    Node old = node(vertxB);
    a.directory.setSelf(a.hello("n1"));
    old.directory.setSelf(new NodeAnnouncement(old.messenger.busId(), data,
        old.hello("n2").node().withFeatureLevel(13), "c1", List.of(), true));
    await().until(() -> knows(old, "n1", a) && a.messenger.refusals().count() > 0);
    await().until(() -> await(a.directory.absent()).isEmpty());

    assertThatThrownBy(() -> await(old.messenger.request(a.messenger.busId(), new GetNewerRing(0), 5_000)))
        .hasMessageContainingAll("the cluster has feature level 14", "n2", "reads levels up to 13");
    assertThat(a.directory.all()).containsExactly(a.directory.self());
    assertThat(a.directory.tooOld()).hasSize(data ? 1 : 0);
    nodes.remove(old);
    close(old);
    await().until(() -> a.directory.tooOld().isEmpty());
  }

  /** By one of two ways an old hello may come late: a cluster's founder seemed to belong to none. */
  @Test
  void aHelloThatWasOvertakenIsNotBelieved() {
    Node a = node(vertxA);
    Node b = node(vertxB);
    a.directory.setSelf(a.hello("n1"));
    b.directory.setSelf(b.hello("n2"));
    NodeAnnouncement old = a.directory.self();
    a.directory.setSelf(new NodeAnnouncement(old.busId(), true, old.node(), "c1", List.of(), true));
    await().until(() -> knows(b, "n1", a) && b.directory.byNodeId(nodeId("n1")).clusterId().equals("c1"));
    List<Inbound<?>> claims = new CopyOnWriteArrayList<>();
    await(b.messenger.handle(OneHandler.of(Service.ROUTING, claims::add)));
    a.messenger.send(b.messenger.busId(), old);
    // takes the same way, behind the hello
    a.messenger.send(b.messenger.busId(), new LeaderHint(ShardId.of(1), nodeId("n1"), 1));
    await().until(() -> !claims.isEmpty());
    assertThat(b.directory.byNodeId(nodeId("n1")).clusterId()).isEqualTo("c1");
  }

  /** A node that stopped must not be asked any more; its next life must. */
  @ParameterizedTest(name = "at Raft port {0}")
  @ValueSource(ints = {3, 4})
  void aNodeThatStartsAgainReplacesItsFormerLife(int raftPort) {
    Node a = node(vertxA);
    a.directory.setSelf(a.hello("n1"));
    Node b = node(vertxB);
    b.directory.setSelf(b.hello("n2"));
    await().until(() -> knows(a, "n2", b));
    FrameLoss loss = new FrameLoss(vertxB); // the former life says no goodbye
    close(b);
    nodes.remove(b);
    loss.end();
    Node again = node(vertxB);
    List<BusId> gone = new CopyOnWriteArrayList<>();
    a.messenger.onPeerLost(gone::add);
    again.directory.setSelf(again.hello("n2", raftPort));
    await().until(() -> knows(a, "n2", again));
    assertThat(a.directory.byBusId(b.messenger.busId())).isNull();
    await().until(() -> gone.contains(b.messenger.busId()));
    close(again);
    nodes.remove(again);
    await().until(() -> a.directory.byNodeId(nodeId("n2")) == null);
  }

  /** A node says goodbye only to those that it has a connection with. */
  @Test
  void aNodeThatStopsBeforeItHasMetAnotherIsForgotten() {
    Node a = node(vertxA); // without an announcement of its own it answers none
    Node b = node(vertxB);
    b.directory.setSelf(b.hello("n2"));
    await().until(() -> knows(a, "n2", b));
    close(b);
    nodes.remove(b);
    await().until(() -> a.directory.byNodeId(nodeId("n2")) == null);
  }

  /** A published announcement takes another way than the goodbye, and may arrive after it. */
  @Test
  void aNodeWhoseAnnouncementComesAfterItsGoodbyeIsForgotten() {
    Node a = node(vertxA);
    a.directory.setSelf(a.hello("n1"));
    Node b = node(vertxB);
    b.directory.setSelf(b.hello("n2"));
    await().until(() -> knows(a, "n2", b) && knows(b, "n1", a));
    close(b);
    nodes.remove(b);
    await().until(() -> a.directory.byNodeId(nodeId("n2")) == null);
    Node witness = node(vertxA);
    NodeAnnouncement behind = witness.hello("n3").withAnswer(false);
    witness.messenger.context().runOnContext(now -> List.of(b.directory.self(), behind)
        .forEach(hello -> witness.messenger.carrier().announcements().publish(hello.toPublishedBytes())));
    await().until(() -> knows(a, "n3", witness));
    await().until(() -> a.directory.byNodeId(nodeId("n2")) == null);
    assertThat(knows(a, "n3", witness)).as("a live node that has sent no frame").isTrue();
  }

  /** A clone that got the Raft messages of its original would confirm entries that the original never has. */
  @Test
  void aCloneTakesThePlaceOfItsOriginalOnlyWhenTheOriginalHasEnded() {
    Node a = node(vertxA);
    a.directory.setSelf(a.hello("n1"));
    Node original = node(vertxB);
    original.directory.setSelf(original.hello("n2"));
    await().until(() -> knows(a, "n2", original) && knows(original, "n1", a));
    Node clone = node(vertxB);
    List<Boolean> cloneWasKnown = new CopyOnWriteArrayList<>();
    await(a.messenger.handle(OneHandler.of(Service.ROUTING, hint -> cloneWasKnown.add(knows(a, "n2", clone)))));
    clone.messenger.send(a.messenger.busId(), clone.hello("n2", 4));
    clone.messenger.send(a.messenger.busId(), new LeaderHint(ShardId.of(1), nodeId("n2"), 1)); // behind the hello
    await().until(() -> !cloneWasKnown.isEmpty());
    assertThat(cloneWasKnown).containsExactly(false);
    assertThat(knows(a, "n2", original)).isTrue();
    close(original);
    nodes.remove(original);
    await().until(() -> knows(a, "n2", clone));
  }

  /** A process that ends without a word leaves the directory with its Vert.x. */
  @Test
  void aNodeWhoseVertxLeavesIsForgotten() {
    Node a = node(vertxA);
    a.directory.setSelf(a.hello("n1"));
    Vertx vertxC = cluster.start();
    Node c = node(vertxC);
    c.directory.setSelf(c.hello("n3"));
    await().until(() -> knows(a, "n3", c) && knows(c, "n1", a));
    nodes.remove(c);
    new FrameLoss(vertxC);
    cluster.stop(vertxC);
    await().until(() -> a.directory.byNodeId(nodeId("n3")) == null);
    assertThat(a.directory.byNodeId(nodeId("n1"))).isNotNull();
  }

  /** A node that hung and goes on must be found again, though it does not know that it was given up. */
  @Test
  void aNodeThatWasSilentIsFoundAgain() {
    Node a = node(vertxA);
    a.directory.setSelf(a.hello("n1"));
    Node b = node(vertxB);
    b.directory.setSelf(b.hello("n2"));
    await().until(() -> knows(a, "n2", b));
    FrameLoss hung = new FrameLoss(vertxB);
    a.messenger.watch(b.messenger.busId());
    await().until(() -> a.directory.byNodeId(nodeId("n2")) == null);
    hung.end();
    b.messenger.send(a.messenger.busId(), new LeaderHint(ShardId.of(1), nodeId("n2"), 1));
    await().until(() -> knows(a, "n2", b));
  }

  /** After a cut neither has a reason to send, and published announcements are up to half a minute apart. */
  @Test
  void aNodeThatWasGivenUpIsAskedUntilItAnswers() {
    Node a = node(vertxA);
    a.directory.setSelf(a.hello("n1"));
    Node b = node(vertxB);
    b.directory.setSelf(b.hello("n2"));
    await().until(() -> knows(a, "n2", b));
    Handler<DeliveryContext<Object>> unpublished = delivery -> {
      if (delivery.send()) {
        delivery.next();
      }
    };
    List.of(vertxA, vertxB).forEach(vertx -> vertx.eventBus().addOutboundInterceptor(unpublished));
    FrameLoss cut = new FrameLoss(vertxB);
    try {
      a.messenger.watch(b.messenger.busId());
      await().until(() -> a.directory.byNodeId(nodeId("n2")) == null);
      cut.end();
      await().until(() -> knows(a, "n2", b));
    } finally {
      cut.end();
      List.of(vertxA, vertxB).forEach(vertx -> vertx.eventBus().removeOutboundInterceptor(unpublished));
    }
  }

  /** Announcements are kept, and a client may connect under thousands of names. */
  @Test
  void aClientsLongListsAreNotKept() {
    Node node = node(vertxA);
    Node client = node(vertxB);
    node.directory.setSelf(node.hello("n1"));
    client.directory.setSelf(new NodeAnnouncement(client.messenger.busId(), false, client.hello("c").node(), "",
        List.of("h".repeat(10_000)), true));
    await().until(() -> node.directory.byBusId(client.messenger.busId()) != null);
    assertThat(node.directory.byBusId(client.messenger.busId()).base()).isEmpty();
  }
}
