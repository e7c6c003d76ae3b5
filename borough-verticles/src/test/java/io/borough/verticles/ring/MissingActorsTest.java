package io.borough.verticles.ring;

import static io.borough.testing.Ids.busId;
import static io.borough.testing.Ids.nodeId;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.message.MembershipMessages.PatternVersion;
import io.borough.impl.topology.RingNode;
import io.borough.info.NodeState;
import io.borough.testing.UnitTest;
import java.util.List;
import org.junit.jupiter.api.Test;

@UnitTest
class MissingActorsTest {
  private static NodeAnnouncement node(String id, String... turns) {
    RingNode row = new RingNode(nodeId(id), "i", "127.0.0.1", 1, 2, 3, -1, "", 1, NodeState.UP);
    return new NodeAnnouncement(busId(id), true, row, "c", List.of(), false).withTurns(List.of(turns));
  }

  /** A node that restarts would otherwise lose its leaderships to others, and get them back a moment later. */
  @Test
  void aNodeHasTimeToDeployWhatOthersHave() {
    MissingActors missing = new MissingActors();
    List<NodeAnnouncement> nodes = List.of(node("a", "cart/*", "room/*"), node("b", "room/*"), node("c"));
    long patience = MissingActors.PATIENCE_NANOS;
    assertThat(missing.at(nodes, 0)).isEmpty();
    assertThat(missing.at(nodes, patience - 1)).isEmpty();
    assertThat(missing.at(nodes, patience)).containsExactlyInAnyOrder(nodeId("b"), nodeId("c"));
    List<NodeAnnouncement> deployed = List.of(nodes.get(0), node("b", "room/*", "cart/*"), nodes.get(2));
    assertThat(missing.at(deployed, patience + 1)).containsExactly(nodeId("c"));
    assertThat(missing.at(nodes, patience + 2)).as("b lacks them anew")
        .containsExactly(nodeId("c"));
  }

  @Test
  void handlersAreMissedTooAndDoNotStandInForActors() {
    MissingActors missing = new MissingActors();
    List<NodeAnnouncement> nodes = List.of(node("a", "cart/*").withHandlers(List.of("img/*")), node("b", "cart/*"),
        node("c").withHandlers(List.of("img/*", "cart/*")));
    assertThat(missing.at(nodes, 0)).isEmpty();
    assertThat(missing.at(nodes, MissingActors.PATIENCE_NANOS))
        .containsExactlyInAnyOrder(nodeId("b"), nodeId("c"));
  }

  @Test
  void aLowerVersionCountsAsMissing() {
    List<NodeAnnouncement> nodes = List.of(node("a", "cart/*").withVersions(List.of(new PatternVersion("cart/*", 2))),
        node("b", "cart/*").withVersions(List.of(new PatternVersion("cart/*", 1))), node("c", "cart/*"));

    MissingActors missing = new MissingActors();
    missing.at(nodes, 0);
    assertThat(missing.at(nodes, MissingActors.PATIENCE_NANOS)).containsExactlyInAnyOrder(nodeId("b"), nodeId("c"));
  }
}
