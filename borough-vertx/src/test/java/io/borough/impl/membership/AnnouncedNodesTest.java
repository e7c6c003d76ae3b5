package io.borough.impl.membership;

import static io.borough.testing.Ids.busId;
import static io.borough.testing.Ids.nodeId;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.topology.RingNode;
import io.borough.info.NodeState;
import io.borough.testing.UnitTest;
import java.util.List;
import org.junit.jupiter.api.Test;

@UnitTest
class AnnouncedNodesTest {
  private static NodeAnnouncement hello(String busId, String nodeId) {
    RingNode node = new RingNode(nodeId(nodeId), "i", "h", 1, 2, 3, -1, "", 1, NodeState.UP);
    return new NodeAnnouncement(busId(busId), true, node, "", List.of(), false);
  }

  /** Two bus ids of one node would make messages go to a life that is over. */
  @Test
  void aNodeHasOneLife() {
    AnnouncedNodes nodes = AnnouncedNodes.EMPTY.with(hello("v1.a", "n1")).with(hello("v2.b", "n1"));
    assertThat(nodes.all()).containsExactly(hello("v2.b", "n1"));
    assertThat(nodes.byBusId(busId("v1.a"))).isNull();
    assertThat(nodes.byNodeId(nodeId("n1")).busId()).isEqualTo(busId("v2.b"));
  }

  /** A client chooses its node id: with a node's it would be sent what is for the node. */
  @Test
  void aClientTakesNoNodesPlace() {
    NodeAnnouncement node = hello("v1.a", "n1");
    NodeAnnouncement client = new NodeAnnouncement(busId("v2.b"), false, node.node(), "", List.of(), false, 9)
        .withTurns(List.of("every*"));
    for (AnnouncedNodes nodes : List.of(AnnouncedNodes.EMPTY.with(node).with(client),
        AnnouncedNodes.EMPTY.with(client).with(node))) {
      assertThat(nodes.byNodeId(nodeId("n1"))).isEqualTo(node);
      assertThat(nodes.all()).containsExactlyInAnyOrder(node, client);
      assertThat(nodes.turnsOf("everything")).isNull();
    }
    assertThat(AnnouncedNodes.EMPTY.with(client).byNodeId(nodeId("n1"))).isNull();
  }

  /** Who asks for changes hears of changes only. */
  @Test
  void whatChangesNothingIsTheSame() {
    AnnouncedNodes nodes = AnnouncedNodes.EMPTY.with(hello("v1.a", "n1"));
    assertThat(nodes.with(hello("v1.a", "n1"))).isSameAs(nodes);
    assertThat(nodes.without(busId("v9.z")::equals)).isSameAs(nodes);
    assertThat(nodes.without(busId("v1.a")::equals).all()).isEmpty();
  }

  /** A node that restarts for ever must not fill the others' memory; those who are known may still change. */
  @Test
  void nodesAreBounded() {
    AnnouncedNodes nodes = AnnouncedNodes.EMPTY;
    for (int i = 0; i < AnnouncedNodes.MAX_NODES; i++) {
      nodes = nodes.with(hello("v." + i, "n" + i));
    }
    assertThat(nodes.with(hello("v.new", "new"))).isSameAs(nodes);
    assertThat(nodes.with(hello("v.1", "other").withSerial(1)).byNodeId(nodeId("other")).busId())
        .isEqualTo(busId("v.1"));
  }

  @Test
  void clientsLeaveRoomForNodes() {
    AnnouncedNodes nodes = AnnouncedNodes.EMPTY;
    RingNode chosen = hello("v.0", "client").node();
    for (int i = 0; i < AnnouncedNodes.MAX_NODES; i++) {
      nodes = nodes.with(new NodeAnnouncement(busId("v" + i + ".a"), false, chosen, "", List.of(), false));
    }
    assertThat(nodes.with(hello("v.new", "new")).byNodeId(nodeId("new"))).isNotNull();
  }

  /** What a node said first may arrive last, and would be believed until it speaks again. */
  @Test
  void whatWasOvertakenChangesNothing() {
    NodeAnnouncement first = hello("v1.a", "n1").withSerial(1);
    NodeAnnouncement second = hello("v1.a", "n2").withSerial(2);
    AnnouncedNodes nodes = AnnouncedNodes.EMPTY.with(second);
    assertThat(nodes.with(first)).isSameAs(nodes);
    assertThat(AnnouncedNodes.EMPTY.with(first).with(second).all()).containsExactly(second);
  }

  /** A caller sends a request again after an unknown outcome when it takes the request for a turn. */
  @Test
  void thePartitionsOfHandlersHaveNoTurns() {
    NodeAnnouncement node = hello("v1.a", "n1").withTurns(List.of("a*", "abc*")).withHandlers(List.of("ab*", "b*"));
    AnnouncedNodes nodes = AnnouncedNodes.EMPTY.with(node);
    List<String> names = List.of("a", "ab", "abc", "b", "c");
    assertThat(names).map(nodes::patternOf).containsExactly("a*", "ab*", "abc*", "b*", null);
    assertThat(names).map(nodes::turnsOf).containsExactly("a*", null, "abc*", null, null);
    assertThat(names).filteredOn(node::hasTurns).containsExactly("a", "abc");
  }
}
