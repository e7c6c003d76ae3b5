package io.borough.verticles.raft.monitor;

import static io.borough.verticles.raft.group.FakeReplica.ELECTION_MS;
import static io.borough.verticles.raft.group.FakeReplica.TERM;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.topology.BusId;
import io.borough.testing.UnitTest;
import io.borough.verticles.raft.ManualLoop;
import io.borough.verticles.raft.group.FakeReplica;
import io.borough.verticles.raft.group.HostedGroup;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** When the connections to a voter that does not reply are replaced. */
@UnitTest
class SilentVotersTest {
  private static final long SILENT_MS = 2 * ELECTION_MS;

  private final ManualLoop loop = new ManualLoop();
  private final FakeReplica a = new FakeReplica(loop, "abc");
  private final List<HostedGroup> open = new ArrayList<>(List.of(a.group()));
  private final List<String> reconnected = new ArrayList<>();
  private final Set<String> receiveSnapshots = new HashSet<>();
  private final PeerReconnector monitor = new PeerReconnector(
      BusId::new, peer -> reconnected.add(peer.toString()), receiveSnapshots::contains, ELECTION_MS, loop.ticker());

  /** Returns the peers whose connections are replaced in that time. */
  private List<String> pollFor(long ms) {
    reconnected.clear();
    loop.pollFor(ms, () -> monitor.poll(open));
    return reconnected;
  }

  private FakeReplica openAnother() {
    FakeReplica other = new FakeReplica(loop, "abc");
    open.add(other.group());
    return other;
  }

  @Test
  void aFollowerThatIsSilentForTwoElectionTimeoutsGetsNewConnectionsEachSecondUntilItReplies() {
    a.setSilentMs("b", SILENT_MS);
    assertThat(pollFor(5_000)).isEmpty();
    a.setSilentMs("b", SILENT_MS + 1);
    assertThat(pollFor(0)).containsExactly("b");
    assertThat(pollFor(999)).isEmpty();
    assertThat(pollFor(1)).containsExactly("b");
    a.setSilentMs("b", 0);
    assertThat(pollFor(5_000)).isEmpty();
  }

  @Test
  void aFollowerThatRepliesInAnotherShardKeepsItsConnections() {
    a.setSilentMs("b", 60_000);
    openAnother();
    assertThat(pollFor(5_000)).isEmpty();
  }

  @Test
  void aFollowerThatReceivesASnapshotKeepsItsConnections() {
    a.setSilentMs("b", 60_000);
    receiveSnapshots.add("b");
    assertThat(pollFor(5_000)).isEmpty();
  }

  @Test
  void aFollowerWithALeaderReplacesNothing() {
    a.setLeader("b", TERM);
    assertThat(pollFor(60_000)).isEmpty();
  }

  @Test
  void aReplicaThatFindsNoLeaderReplacesAllConnectionsAndLeavesTimeForAnElection() {
    a.setLeader(null, TERM);
    pollFor(0);
    for (int i = 0; i < 3; i++) {
      assertThat(pollFor(SILENT_MS - 1)).isEmpty();
      assertThat(pollFor(1)).containsExactlyInAnyOrder("b", "c");
    }
  }

  @Test
  void aShortElectionReplacesNothing() {
    a.setLeader(null, TERM);
    assertThat(pollFor(ELECTION_MS)).isEmpty();
    a.setLeader("b", TERM + 1);
    assertThat(pollFor(60_000)).isEmpty();
  }

  /** A follower sends nothing, so that a connection which hangs would show only in its next election. */
  @Test
  void afterALongElectionTheConnectionsAreReplacedOnceMoreWhenAllShardsHaveLeaders() {
    a.setLeader(null, TERM);
    pollFor(2 * SILENT_MS);
    FakeReplica other = openAnother();
    other.setLeader(null, TERM);
    a.setLeader("b", TERM + 1);
    assertThat(pollFor(ELECTION_MS)).as("they may carry the other shard's votes").isEmpty();
    other.setLeader("c", TERM + 1);
    assertThat(pollFor(60_000)).containsExactlyInAnyOrder("b", "c");
  }
}
