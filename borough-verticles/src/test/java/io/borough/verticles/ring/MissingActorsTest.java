package io.borough.verticles.ring;

import static io.borough.testing.Ids.busId;
import static io.borough.testing.Ids.nodeId;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.message.MembershipMessages.PatternVersion;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.RingNode;
import io.borough.info.NodeState;
import io.borough.testing.UnitTest;
import java.util.List;
import java.util.Set;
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
    assertThat(missing.at(nodes, FeatureLevel.TURNS, 0)).isEmpty();
    assertThat(missing.at(nodes, FeatureLevel.TURNS, patience - 1)).isEmpty();
    assertThat(missing.at(nodes, FeatureLevel.TURNS, patience)).containsExactlyInAnyOrder(nodeId("b"), nodeId("c"));
    List<NodeAnnouncement> deployed = List.of(nodes.get(0), node("b", "room/*", "cart/*"), nodes.get(2));
    assertThat(missing.at(deployed, FeatureLevel.TURNS, patience + 1)).containsExactly(nodeId("c"));
    assertThat(missing.at(nodes, FeatureLevel.TURNS, patience + 2)).as("b lacks them anew")
        .containsExactly(nodeId("c"));
  }

  /** Nodes of an earlier build have no actors, and no node runs turns before these are gone. */
  @Test
  void nobodyLacksActorsBeforeTheClusterHasTurns() {
    MissingActors missing = new MissingActors();
    List<NodeAnnouncement> nodes = List.of(node("a", "cart/*"), node("b"));
    for (long now : new long[] {0, MissingActors.PATIENCE_NANOS}) {
      assertThat(missing.at(nodes, FeatureLevel.ENTRY_KINDS, now)).isEmpty();
    }
    assertThat(missing.at(nodes, FeatureLevel.TURNS, MissingActors.PATIENCE_NANOS)).isEmpty();
  }

  @Test
  void handlersAreMissedTooAndDoNotStandInForActors() {
    MissingActors missing = new MissingActors();
    List<NodeAnnouncement> nodes = List.of(node("a", "cart/*").withHandlers(List.of("img/*")), node("b", "cart/*"),
        node("c").withHandlers(List.of("img/*", "cart/*")));
    assertThat(missing.at(nodes, FeatureLevel.TURNS, 0)).isEmpty();
    assertThat(missing.at(nodes, FeatureLevel.TURNS, MissingActors.PATIENCE_NANOS))
        .containsExactlyInAnyOrder(nodeId("b"), nodeId("c"));
  }

  @Test
  void aLowerVersionCountsAsMissingOnceTheClusterHasVersions() {
    List<NodeAnnouncement> nodes = List.of(node("a", "cart/*").withVersions(List.of(new PatternVersion("cart/*", 2))),
        node("b", "cart/*").withVersions(List.of(new PatternVersion("cart/*", 1))), node("c", "cart/*"));

    assertThat(missingAt(nodes, FeatureLevel.NEWEST)).containsExactlyInAnyOrder(nodeId("b"), nodeId("c"));
    assertThat(missingAt(nodes, FeatureLevel.MESSAGES)).containsExactlyInAnyOrder(nodeId("a"), nodeId("b"));
  }

  private static Set<NodeId> missingAt(List<NodeAnnouncement> nodes, int level) {
    MissingActors missing = new MissingActors();
    missing.at(nodes, level, 0);
    return missing.at(nodes, level, MissingActors.PATIENCE_NANOS);
  }
}
