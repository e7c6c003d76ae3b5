package io.borough.verticles.raft.monitor;

import static io.borough.verticles.raft.group.FakeReplica.ELECTION_MS;
import static io.borough.verticles.raft.group.FakeReplica.INDEX;
import static io.borough.verticles.raft.group.FakeReplica.TERM;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.message.RaftMessages.GroupState;
import io.borough.impl.message.RaftMessages.ReplicaRequest;
import io.borough.impl.message.RaftRole;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.ShardId;
import io.borough.testing.UnitTest;
import io.borough.verticles.raft.ManualLoop;
import io.borough.verticles.raft.ManualMessenger;
import io.borough.verticles.raft.ManualMessenger.Call;
import io.borough.verticles.raft.group.FakeReplica;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** What is done about each symptom of a stuck replica, and when. */
@UnitTest
class StuckReplicaRepairsTest {
  private static final long LIMIT_MS = 4 * ELECTION_MS;

  private final ManualLoop loop = new ManualLoop();
  private final ManualMessenger bus = new ManualMessenger(loop);
  private final FakeReplica a = new FakeReplica(loop, "abc");
  private boolean readsWait;
  private final StuckReplicas monitor = new StuckReplicas(
      loop.vertx(), bus, BusId::new, a.elections(), loop.workers(), group -> readsWait, ELECTION_MS);

  private void pollFor(long ms) {
    loop.pollFor(ms, () -> monitor.poll(List.of(a.group())));
  }

  private void assertRestartsAtTheLimit(long term) {
    pollFor(0);
    pollFor(LIMIT_MS);
    assertThat(a.restarts()).isEmpty();
    pollFor(1);
    assertThat(a.restarts()).containsExactly(term);
  }

  /** Has voter b report a term of a group. */
  private void report(UUID groupId, long term) {
    bus.onCall(call -> {
      if (call.to().equals("b")) {
        call.reply(
            new GroupState(ShardId.of(1), groupId, RaftRole.FOLLOWER, false, term, null, List.of(), true, 0, 0));
      }
    });
  }

  @Test
  void aLeaderThatDoesNotCommitWhatAMajorityHasStepsDown() {
    a.setWritten("ab", INDEX + 1);
    assertRestartsAtTheLimit(TERM + 1);
  }

  @Test
  void aLeaderThatSendsNothingToAVoterStepsDown() {
    a.forget("c");
    assertRestartsAtTheLimit(TERM + 1);
  }

  @Test
  void aLeaderWhoseEntriesWaitStepsDownWhenAVoterIsInALaterTerm() {
    a.setWritten("a", INDEX + 1);
    report(a.group().groupId(), TERM + 1);
    assertRestartsAtTheLimit(TERM + 1);
  }

  @Test
  void aLeaderWhoseReadsWaitStepsDownWhenAVoterIsInALaterTerm() {
    readsWait = true;
    report(a.group().groupId(), TERM + 1);
    assertRestartsAtTheLimit(TERM + 1);
  }

  @Test
  void aLeaderWhoseVotersOnlyCatchUpStays() {
    a.setWritten("a", INDEX + 1);
    report(a.group().groupId(), TERM);
    pollFor(5 * LIMIT_MS);
    report(UUID.randomUUID(), TERM + 1); // of another group of the shard
    pollFor(5 * LIMIT_MS);
    assertThat(bus.calls(ReplicaRequest.class)).map(Call::to).containsOnly("b", "c");
    assertThat(a.restarts()).isEmpty();
  }

  /** In a later term it would depose a leader that is alive after all. */
  @Test
  void aFollowerThatWaitsForARequestOfASilentLeaderRestartsInItsOwnTerm() {
    a.setLeader("b", TERM);
    a.setOpenRequests(1);
    a.setSilentMs("b", ELECTION_MS + 1);
    assertRestartsAtTheLimit(TERM);
  }

  @Test
  void aLeaderThatIsIdleOrCommitsSlowlyStays() {
    pollFor(5 * LIMIT_MS);
    a.setWritten("abc", INDEX + 100);
    for (int i = 1; i <= 5; i++) {
      a.setCommitted(INDEX + i);
      pollFor(LIMIT_MS);
    }
    assertThat(a.restarts()).isEmpty();
  }

  @Test
  void aPauseOfTheProcessDoesNotCount() {
    a.setWritten("ab", INDEX + 1);
    pollFor(LIMIT_MS);
    loop.pauseMs(60_000);
    assertRestartsAtTheLimit(TERM + 1);
  }

  @Test
  void aRestartThatHangsIsNotBegunAgain() {
    a.setWritten("ab", INDEX + 1);
    loop.setWorkersHang(true);
    pollFor(5 * LIMIT_MS);
    loop.setWorkersHang(false);
    assertThat(a.restarts()).hasSize(1);
  }

  @Test
  void aClosedReplicaIsNotRestarted() {
    a.forget("c");
    a.close();
    pollFor(5 * LIMIT_MS);
    assertThat(a.restarts()).isEmpty();
  }
}
