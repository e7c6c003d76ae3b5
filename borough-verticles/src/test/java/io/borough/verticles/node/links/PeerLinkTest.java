package io.borough.verticles.node.links;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.topology.BusId;
import io.borough.impl.topology.NodeId;
import io.borough.testing.UnitTest;
import io.borough.verticles.node.links.PeerLink.Port;
import io.borough.verticles.node.links.PortProbe.Outcome;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

@UnitTest
class PeerLinkTest {
  private final PeerLink link = new PeerLink(new NodeId("b"));

  @Test
  void aPortIsUnreachedFromItsThirdFailureInARowUntilItTakesAConnection() {
    probe(2, Outcome.SILENT, Outcome.OPEN);
    probe(1, Outcome.OPEN, Outcome.OPEN);
    probe(2, Outcome.SILENT, Outcome.OPEN);
    assertThat(link.unreached(0)).isNull();

    probe(1, Outcome.SILENT, Outcome.OPEN);
    assertThat(link.unreached(0).where()).isEqualTo("at 10.0.0.2 on Raft's port 7 (no answer)");

    probe(1, Outcome.OPEN, Outcome.SILENT);
    assertThat(link.unreached(0)).isNull();
  }

  @Test
  void portsThatBeginToFailOneAfterTheOtherAreReportedTogether() {
    probe(1, Outcome.SILENT, Outcome.OPEN);
    probe(2, Outcome.SILENT, Outcome.REFUSED);
    assertThat(link.unreached(0)).isNull();

    probe(1, Outcome.SILENT, Outcome.REFUSED);
    assertThat(link.unreached(0).where()).endsWith("Raft's port 7 (no answer), the sockets' port 8 (refused)");
  }

  @Test
  void aPortThatClosesBeforeTheOthersIsReportedOnlyIfThatOutlastsAStop() {
    probe(1, Outcome.OPEN, Outcome.OPEN);
    probe(PeerLink.FAILURES_OF_A_STOP - 1, Outcome.REFUSED, Outcome.OPEN);
    assertThat(link.unreached(0)).isNull();

    probe(1, Outcome.REFUSED, Outcome.OPEN);
    assertThat(link.unreached(0).where()).endsWith("Raft's port 7 (refused)");
  }

  @Test
  void whatHasFailedBeforeARestartOrLongAgoIsNotReported() {
    link.setLive(new BusId("first"));
    probe(3, Outcome.REFUSED, Outcome.REFUSED);
    link.setLive(null);
    link.setLive(new BusId("first"));
    assertThat(link.unreached(0)).isNotNull();
    assertThat(link.unreached(10 * PeerLink.CALM_NANOS)).isNull();

    link.setLive(new BusId("second"));
    assertThat(link.unreached(0)).isNull();
  }

  @Test
  void aSettledLinkIsProbedSeldomUnlessItsNodeComesOrGoes() {
    probe(2, Outcome.REFUSED, Outcome.OPEN);
    assertThat(link.isDue(0)).isTrue();

    probe(1, Outcome.REFUSED, Outcome.OPEN);
    assertThat(link.isDue(PeerLink.CALM_NANOS - 1)).isFalse();
    assertThat(link.isDue(PeerLink.CALM_NANOS)).isTrue();

    link.setLive(new BusId("first"));
    assertThat(link.isDue(0)).isTrue();
  }

  @Test
  void refusalsLookLikeAStoppedNodeUnlessItIsLiveAndHasAnOpenPort() {
    link.setLive(new BusId("first"));
    probe(3, Outcome.REFUSED, Outcome.REFUSED);
    assertThat(link.looksStopped()).isTrue();

    probe(1, Outcome.REFUSED, Outcome.OPEN);
    assertThat(link.looksStopped()).isFalse();

    link.setLive(null);
    assertThat(link.looksStopped()).as("its Vert.x runs on").isTrue();
  }

  private void probe(int times, Outcome raft, Outcome sockets) {
    Map<Port, Outcome> outcomes = new LinkedHashMap<>();
    outcomes.put(new Port("Raft's port", 7, "advertisedRaftPort"), raft);
    outcomes.put(new Port("the sockets' port", 8, "advertisedPort"), sockets);
    for (int i = 0; i < times; i++) {
      link.probed("10.0.0.2", outcomes, 0);
    }
  }
}
