package io.borough.verticles.shard.monitor;

import static io.borough.verticles.raft.group.FakeReplica.ELECTION_MS;
import static io.borough.verticles.raft.group.FakeReplica.TERM;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.message.Ack;
import io.borough.impl.message.HandlerMessages.PauseRequests;
import io.borough.impl.message.RaftMessages.ConfirmTerms;
import io.borough.impl.message.RaftMessages.TermsConfirmed;
import io.borough.impl.topology.BusId;
import io.borough.testing.UnitTest;
import io.borough.verticles.raft.ManualLoop;
import io.borough.verticles.raft.ManualMessenger;
import io.borough.verticles.raft.ManualMessenger.Call;
import io.borough.verticles.raft.group.FakeReplica;
import io.borough.verticles.shard.replica.LeadershipTransfer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When a leader that only Raft reaches transfers its leadership, and to whom. */
@UnitTest
class IsolatedLeadersTest {
  private static final long LIMIT_MS = 2 * ELECTION_MS;

  private final ManualLoop loop = new ManualLoop();
  private final ManualMessenger bus = new ManualMessenger(loop);
  private String reached = ""; // the voters that reply over the bus
  private int ended; // transfers
  private FakeReplica a;
  private IsolatedLeaders monitor;

  private void lead(String voters) {
    a = new FakeReplica(loop, voters);
    a.electAllBut("");
    bus.onCall(call -> {
      if (call.message() instanceof PauseRequests) {
        call.reply(new Ack());
      } else if (reached.contains(call.to())) {
        call.reply(new TermsConfirmed(List.of(), 0));
      }
    });
    monitor = new IsolatedLeaders(bus, BusId::new,
        new LeadershipTransfer(loop.vertx(), bus, ELECTION_MS, group -> ended++),
        ELECTION_MS);
    pollFor(0);
  }

  private void pollFor(long ms) {
    loop.pollFor(ms, () -> monitor.poll(List.of(a.replica())));
  }

  private void assertNoTransfer() {
    assertThat(bus.calls(PauseRequests.class)).isEmpty();
  }

  @Test
  void theLeadershipIsTransferredWhenNoMajorityHasRepliedForTwoElectionTimeouts() {
    lead("abc");
    pollFor(LIMIT_MS);
    assertNoTransfer();
    pollFor(1);
    loop.runUntil(() -> ended == 1);
    pollFor(60_000);
    assertThat(a.asked()).containsExactly("b");
  }

  @Test
  void theNextVoterIsAskedWhenTheFirstDoesNotTakeOver() {
    lead("abc");
    a.electAllBut("b");
    pollFor(LIMIT_MS + 1);
    loop.runUntil(() -> !a.replica().role().ready() || ended > 0 && !a.replica().isRetiring());
    assertThat(a.asked()).containsExactly("b", "c");
  }

  /** When the bus has failed between all nodes, no transfer helps, and each one holds up writes. */
  @Test
  void theVotersAreAskedAgainTenSecondsAfterNoneHasTakenOver() {
    lead("abc");
    a.electAllBut("bc");
    pollFor(LIMIT_MS + 1);
    loop.runUntil(() -> ended > 0 && !a.replica().isRetiring());
    pollFor(10_000);
    assertThat(a.asked()).containsExactly("b", "c");
    pollFor(1);
    assertThat(a.asked()).startsWith("b", "c", "b");
  }

  /** When the bus is split, the majority is on the other side. */
  @Test
  void aVoterThatTheBusDoesNotReachIsAskedFirst() {
    reached = "b";
    lead("abcde");
    pollFor(LIMIT_MS + 1);
    assertThat(a.asked()).containsExactly("c");
  }

  @Test
  void aLeaderThatReachesAMajorityStays() {
    reached = "c";
    lead("abc");
    pollFor(60_000);
    assertNoTransfer();
  }

  @Test
  void aLeaderStaysWhenTheBusIsBackInTime() {
    lead("abc");
    pollFor(ELECTION_MS);
    reached = "bc";
    pollFor(60_000);
    assertNoTransfer();
  }

  @Test
  void oneOfTwoVotersStays() {
    lead("ab");
    pollFor(60_000);
    assertNoTransfer();
  }

  @Test
  void aLeaderStaysWhileRaftReachesNoMajorityOfOthersEither() {
    lead("abc");
    a.setSilentMs("c", ELECTION_MS + 1);
    pollFor(60_000);
    assertNoTransfer();
    a.setSilentMs("c", 0);
    pollFor(1);
    assertThat(a.asked()).containsExactly("b");
  }

  @Test
  void aPauseOfTheProcessDoesNotCount() {
    lead("abc");
    pollFor(LIMIT_MS);
    loop.pauseMs(60_000);
    pollFor(LIMIT_MS);
    assertNoTransfer();
  }

  @Test
  void aVoterHasOneOpenQuestionAndAFollowerAsksNone() {
    lead("abc");
    pollFor(ELECTION_MS + ELECTION_MS / 4);
    assertThat(bus.calls(ConfirmTerms.class)).map(Call::to).containsExactlyInAnyOrder("b", "c");
    a.setLeader("b", TERM + 1);
    pollFor(60_000);
    assertThat(bus.calls(ConfirmTerms.class)).hasSize(2);
    assertNoTransfer();
  }
}
