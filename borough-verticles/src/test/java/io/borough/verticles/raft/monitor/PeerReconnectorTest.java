package io.borough.verticles.raft.monitor;

import static io.borough.testing.Ids.busId;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.async.Ticker;
import io.borough.impl.topology.BusId;
import io.borough.testing.UnitTest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

@UnitTest
class PeerReconnectorTest {
  private final Map<String, BusId> live = new HashMap<>();
  private final List<String> reconnected = new ArrayList<>();
  private final PeerReconnector peers =
      new PeerReconnector(live::get, reconnected::add, peerId -> false, 1_000, Ticker.SYSTEM);

  private void poll(String... members) {
    peers.reconnectRestarted(
        List.of(List.of(members)));
  }

  @Test
  void aPeerIsConnectedToAnewWhenItIsBackInAnotherProcess() {
    live.put("a", busId("a1"));
    live.put("b", busId("b1"));
    poll("a", "b");
    live.remove("a");
    poll("a", "b");
    assertThat(reconnected).isEmpty();
    live.put("a", busId("a2"));
    poll("a", "b");
    poll("a", "b");
    assertThat(reconnected).containsExactly("a");
  }

  @Test
  void aPeerThatWasDownFromTheBeginningIsConnectedToWhenItComes() {
    poll("a");
    assertThat(reconnected).isEmpty();
    live.put("a", busId("a1"));
    poll("a");
    poll("a");
    assertThat(reconnected).containsExactly("a");
  }

  @Test
  void aPeerThatWasOnlyOutOfSightKeepsItsConnections() {
    live.put("a", busId("a1"));
    poll("a");
    live.remove("a");
    poll("a");
    live.put("a", busId("a1"));
    poll("a");
    assertThat(reconnected).isEmpty();
  }

  /** Ratis's own warnings are switched off, so this line alone tells of a Raft port that cannot be reached. */
  @Test
  void aFollowerIsReportedWhileItRunsAndStaysSilent() {
    long period = TimeUnit.SECONDS.toNanos(PeerReconnector.REPORT_SECONDS);
    String running = "a";
    List<String> silent = List.of(running, "stopped");
    live.put("a", busId("a1"));
    assertThat(peers.dueForReport(silent, 0)).isEmpty();
    assertThat(peers.dueForReport(silent, period - 1)).isEmpty();
    assertThat(peers.dueForReport(silent, period)).containsExactly(running);
    assertThat(peers.dueForReport(silent, period + 1)).isEmpty();
    assertThat(peers.dueForReport(List.of(), period + 2)).isEmpty(); // it has replied
    assertThat(peers.dueForReport(silent, 2 * period)).isEmpty();
    assertThat(peers.dueForReport(silent, 3 * period)).containsExactly(running);
  }
}
